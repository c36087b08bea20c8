/**
 * Reads the plan of a drill, checks it, and plays it on real processes or in the simulator.
 *
 * <pre>
 * PlanFile, StepReader, BuiltInPlans  read a plan; its steps; the plans that ship
 * PlanState                           follows the steps, and refuses an impossible one
 * PlanDrill                           makes a drill of a plan
 * └ PlanRun                           the order of the steps, and their time limits
 *   └ Operator                        carries out one step
 *     ├ Ctl, ClusterProbe             changes the cluster; asks it
 *     ├ Machines                      controls processes: OwnMachines or UserMachines
 *     └ UserShell                     runs the user's commands
 * PlanSimulation                      plays a plan in the simulator, seed by seed
 * ├ SimulatedSetup                    its cluster; refuses what cannot be played
 * └ SeedVerdict, SimulationReport     judges one run; prints all
 * </pre>
 */
package io.flotilla.deploy.plan;
