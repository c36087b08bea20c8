/**
 * The command {@code flotilla drill}.
 *
 * <pre>
 * DrillCommand, BudgetOptions  the options, and which of them go together
 * ├ BuiltInDrills              runs the drills that need no file
 * ├ PlanLauncher               checks, simulates or plays a plan
 * └ DrillLauncher              what all drills share: the cluster, the budget and the seed
 *   ├ Warnings                 those before a run, which keep a strict one from starting
 *   ├ ReportFolder             where reports go, and what becomes of earlier ones
 *   └ DrillRunner              one run on its own or a GivenCluster: signals, and the verdict
 * </pre>
 */
package io.flotilla.deploy.drill;
