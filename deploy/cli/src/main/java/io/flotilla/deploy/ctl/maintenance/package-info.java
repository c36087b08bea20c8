/**
 * The commands for restarts, upgrades and compactions. {@code StopCalls} asks a node before or
 * after its stop.
 */
package io.flotilla.deploy.ctl.maintenance;
