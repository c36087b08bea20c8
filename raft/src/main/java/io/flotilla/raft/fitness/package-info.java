/**
 * Decides whether a group can rely on a replica when the next node fails.
 *
 * <pre>
 * GroupHealth      whether a group serves, and would survive that failure or a planned stop (pure)
 * ├ StandIn        whether a node is no worse than one that is about to stop (pure)
 * └ Fitness        the verdict on a replica, from the reports of the nodes (pure)
 * FitnessWatch     one node's report: the lag of its followers, and its own faults
 * ├ NodeFault      what makes a node unfit although it responds
 * ├ LogWatch       whether its log makes writes durable in time
 * └ CommitTimes    when the entries of one group were committed (pure)
 * </pre>
 */
package io.flotilla.raft.fitness;
