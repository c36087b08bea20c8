/**
 * Counts the cost of running a large cluster, with production nodes and clients in the simulator.
 *
 * <p>{@code Fleet} builds the cluster from {@code FleetNode}s and {@code FleetClient}s. {@code
 * FleetEvent} lists what happens to it, {@code Accounts} charges each process its {@code Usage},
 * and {@code FleetReport} sums it up for {@code bench/run fleet}. {@code CutTrial} takes cuts under
 * load, {@code CostlyRounds} charges for their calls, and {@code CutMeter} counts them.
 */
package io.flotilla.bench.fleet;
