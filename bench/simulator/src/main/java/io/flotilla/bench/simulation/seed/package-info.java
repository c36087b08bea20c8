/**
 * Runs whole clusters from their seeds, and reports the failures.
 *
 * <pre>
 * SeedRunner                      runs ranges of seeds
 * ├ SeedRun                       one random run, from bootstrap to verdict
 * │ └ LostController              an ending that rebuilds the controller
 * ├ ScenarioRun, Scenario, Scene  one scripted run, its script, its cluster
 * ├ SeedResult, Failure           the result and the violated rule
 * ├ Coverage                      the rare states that a run has reached
 * └ Shrinker                      reduces a failing run
 * </pre>
 */
package io.flotilla.bench.simulation.seed;
