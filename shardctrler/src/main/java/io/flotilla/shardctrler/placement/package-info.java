/**
 * Runs automatic placement at the controller's leader.
 *
 * <p>Each round of the {@code PlacementDriver} collects {@code SurveyReports} from the nodes
 * ({@code ProfileService} is their side) and updates the {@code NodeObservations}. {@code
 * FactsBuilder} turns both into the planner's input, and the driver starts the next steps of the
 * plan. {@code LoadSum} adds up the reported load, {@code CopyTracker} follows the copies, and
 * {@code PlacementGauges} exports both. {@code InheritedTimers} carries the timers over an
 * election, and {@code RepairForecast} says when they will start a repair. {@code NewGroupGate}
 * holds the shards of a new group back until all its replicas work.
 */
package io.flotilla.shardctrler.placement;
