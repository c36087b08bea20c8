/**
 * The commands for restarts, upgrades and compactions. {@code StopCalls} asks a node before or
 * after its stop. {@code Releases} asks the nodes which release they run.
 */
package io.flotilla.deploy.ctl.maintenance;
