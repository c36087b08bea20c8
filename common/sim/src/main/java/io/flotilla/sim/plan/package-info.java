/**
 * The plan of a drill as plain values. Real processes and the simulator play the same plan.
 *
 * <pre>
 * Plan        a cluster, a load, the user's commands, the steps and the final steps
 * ├ Budget    what the steps may cost the clients
 * └ Step      an action with its place in the file and its time limit
 *   └ Action  what a step does, and when it has ended
 * </pre>
 */
package io.flotilla.sim.plan;
