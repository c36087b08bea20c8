/**
 * The commands that show and change where shards, replicas and leaders are. {@code WaitingCommand}
 * is the base of those that can wait for their change, and {@code StallReporter} reports one that
 * makes no progress. {@code BalanceWait} follows the whole placement.
 */
package io.flotilla.deploy.ctl.placement;
