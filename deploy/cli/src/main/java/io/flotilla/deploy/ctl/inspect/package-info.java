/**
 * The commands that examine a cluster and change nothing. {@code HealthCommand} and {@code
 * EventsCommand} ask the nodes, and so need no leader. {@code MissingReports} explains why no node
 * has answered. {@code VerifyWarnings} says what {@code VerifyCommand} has missed or run into.
 */
package io.flotilla.deploy.ctl.inspect;
