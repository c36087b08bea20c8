/**
 * A node watches itself.
 *
 * <p>{@code NodeMonitor} samples the node once a second for gauges, events and readiness, with
 * {@code QuorumWatch}, {@code FailureWatch}, {@code DamageWatch} and {@code MissingVotes}. It puts
 * its measurements into the node's report, and {@code ConditionWatch} makes the events and gauges
 * of each {@code raft.fitness.Condition} in there. On the controller's leader, {@code ClusterWatch}
 * adds the health of the cluster, and {@code StandbyWatch} asks the standbys that have stopped
 * reporting. {@code HealthReporter} and {@code BundleFiles} supply the answers of the Monitor
 * service. {@code SlowLog} formats slow operations. {@code BackupCertificates} warns before the
 * backups lose their login.
 */
package io.flotilla.deploy.monitor;
