/**
 * Makes a cluster of running nodes, for {@code init}, embedded nodes and playgrounds. {@code
 * ClusterBootstrap} gives the first controllers their identity, and {@code FirstAdmin} and {@code
 * FirstGroups} follow. {@code ClusterSetup} runs such steps for a cluster with fixed groups.
 */
package io.flotilla.deploy.bootstrap;
