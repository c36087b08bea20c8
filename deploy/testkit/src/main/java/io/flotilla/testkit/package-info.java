/**
 * Two implementations of {@link io.flotilla.client.KeyValueStore} for the tests of applications.
 *
 * <p>{@link io.flotilla.testkit.FlotillaCluster} runs real servers: {@code ServerLoader} loads
 * them, and {@code IsolatedServers} calls them.
 */
package io.flotilla.testkit;
