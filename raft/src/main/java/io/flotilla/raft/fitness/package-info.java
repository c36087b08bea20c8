/**
 * Says what is wrong with a node, and whether a group can rely on a replica when the next one
 * fails.
 *
 * <pre>
 * Condition        the table of what can be wrong with a node; add a new condition here (pure)
 * ├ HealthLine     a row's urgency, text and remedy
 * └ Signals        a row's events and gauge
 * StopCheck        whether a node may stop: the one rule for commands, drills and seeds (pure)
 * └ HealthRound    the reports of one health check
 * GroupHealth      whether a group serves, and would survive that failure or a planned stop (pure)
 * ├ StandIn        whether a node is no worse than one that is about to stop (pure)
 * └ Fitness        the verdict on a replica, from its lag and its node's conditions (pure)
 * FitnessWatch     one node's report: the lag of its followers, and its own faults
 * ├ LogWatch       whether its log makes writes durable in time
 * └ CommitTimes    when the entries of one group were committed (pure)
 * </pre>
 */
package io.flotilla.raft.fitness;
