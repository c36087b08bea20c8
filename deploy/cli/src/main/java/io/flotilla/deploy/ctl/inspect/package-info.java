/**
 * The commands that examine a cluster and change nothing. {@code HealthCommand} and {@code
 * EventsCommand} ask the nodes, and so need no leader. {@code MissingReports} explains why no node
 * has answered.
 */
package io.flotilla.deploy.ctl.inspect;
