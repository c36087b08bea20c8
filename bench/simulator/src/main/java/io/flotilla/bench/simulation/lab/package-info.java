/**
 * The labs of {@code flotilla lab}. {@link io.flotilla.bench.simulation.lab.Lab} lists them. Each
 * runs production code in the simulator, and tells what it observes to a {@code Story}.
 *
 * <p>The labs on Raft script a {@code LabGroup} of bare cores, whose messages a {@code Transcript}
 * prints. The labs on shards and transactions script {@code TwoGroups}, a whole cluster under all
 * judges, and {@code ClientTap} prints the messages of its client.
 */
package io.flotilla.bench.simulation.lab;
