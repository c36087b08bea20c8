/**
 * A whole cluster in one thread from one seed: simulated time, disks, network and faults.
 *
 * <pre>{@code
 * Simulation simulation = new Simulation(seed, FaultPlan.drawn(new SplittableRandom(seed)));
 * SimNode node = simulation.node("n1");
 * Disk disk = node.disk();                                       // outlives crashes
 * EventLoop loop = node.loop("main");                            // these end with a crash
 * Wire wire = simulation.network().wire(node, "n1:7001");
 * simulation.afterEveryEvent(() -> Check.that(leadersOfOneTerm() <= 1, "two leaders"));
 * simulation.runFor(1_000_000_000);
 * node.crash(true);                                              // true: power loss
 * node.restart(() -> boot(node));
 * simulation.runUntil(() -> hasLeader(), 5_000_000_000L);
 * }</pre>
 *
 * <pre>
 * Simulation                           runs events in virtual time
 * ├ Event                              an action at one instant
 * ├ FaultPlan                          rates of random faults
 * ├ Trace, SimulationFailure           hash and last events; a failure with its seed
 * ├ SimDefect                          an injected exception that no caller expects
 * ├ SimNode                            a machine with one process
 * │ ├ SimCallerMemory                  what its services hold for callers
 * │ ├ ProcessRun, SimCrash             one run of the process; its death within a task
 * │ ├ SimClock, SimEventLoop           its clock and loops
 * │ └ SimDisk, DiskImage               its disk; a copy of all files
 * │   ├ SimNamespace                   the names of its files
 * │   ├ SimFile, SimInode              open files; synced and unsynced bytes
 * │   ├ SimMappings                    mapped files, whose reads can fail
 * │   ├ DiskOutage, DiskCall           calls that keep failing, and why
 * │   └ DiskFaultInjector              delays and fails disk calls
 * │     └ DiskTiming, IoKind           their durations; their kinds
 * └ SimNetwork                         delays, drops, doubles and reorders
 *   ├ SimLinks, NetworkTiming          partitions and delays
 *   ├ SimZones                         the distances between zones
 *   ├ ThinLink                         a rate between two sets of machines
 *   ├ SimWire                          frames between nodes
 *   └ SimRpc, SimRpcServer             the calling and the listening side
 *     ├ SimCall, SimStream             one call; one stream
 *     └ SimByteStream                  a connection of bytes, on such a stream
 * SimMeter                             metrics for assertions
 * </pre>
 */
package io.flotilla.sim;
