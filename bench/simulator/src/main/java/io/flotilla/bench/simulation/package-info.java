/**
 * Runs production classes on the simulator in {@link io.flotilla.sim}. All subpackages are
 * deterministic: the same seed gives the same run. Comments quote the manual, and the file
 * bench/simulator/allowances.md, for each delay or error that they allow.
 *
 * <pre>
 * seed      runs whole clusters from their seeds
 * mix       the features that a seed draws
 * sites     two clusters that take turns as the primary
 * workload  the clients and the operator
 * fault     injects and repairs faults
 * cluster   the nodes, over simulated seams
 * judge     the invariants of every step
 * model     judges the answers of a run against a single copy
 * scenario  scripted runs of a whole cluster
 * plan      plays the plan of a drill, with one more failure
 * lab       small stories of one Raft group
 * </pre>
 */
package io.flotilla.bench.simulation;
