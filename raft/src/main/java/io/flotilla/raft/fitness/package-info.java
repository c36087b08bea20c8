/**
 * Decides whether a group can rely on a replica when the next node fails.
 *
 * <pre>
 * GroupHealth      whether a group serves, and would survive that failure (pure)
 * └ Fitness        the verdict on a replica, from the reports of the nodes (pure)
 * FitnessWatch     one node's report: the lag of its followers, and its own unplanned restarts
 * └ CommitTimes    when the entries of one group were committed (pure)
 * </pre>
 */
package io.flotilla.raft.fitness;
