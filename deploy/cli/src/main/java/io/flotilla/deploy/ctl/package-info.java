/**
 * Commands that inspect and administer the cluster. Each subcommand has a class of its name.
 *
 * <pre>
 * CtlCommand                                  lists the subcommands
 * ├ ListingCommand                            base of those that print a table
 * ├ WaitingCommand, StallReporter             base of changes with --wait; reports a stalled one
 * ├ NestedCommand                             base of changes below a listing, such as nodes forget
 * ├ RebalanceCommand, LoadShift               spread the shards; the effect on the load
 * ├ VerifyCommand, Comparison                 compare the replicas
 * ├ WaitOption                                --wait, and its polling
 * ├ CompactCommand, Compaction                free space now; one node's part of that
 * ├ StopCalls                                 asks a node before or after its stop
 * ├ HealthCommand, EventsCommand              ask the nodes, and need no leader
 * ├ BundleCommand, Bundle                     collect diagnostics
 * └ RecoverCommand, RecoverControllerCommand  after a lost majority
 *   └ StandbyAdvice                           what a standby has that they would lose
 * Silence                                     why no node has reported
 * ShardNumber                                 a shard as an argument
 * </pre>
 */
package io.flotilla.deploy.ctl;
