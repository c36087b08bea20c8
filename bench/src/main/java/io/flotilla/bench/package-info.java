/**
 * Tools that measure and test whole clusters. They may use every module but deploy.
 *
 * <pre>
 * simulation  production classes in one thread, in virtual time, from one seed
 * ├ cluster   a whole cluster under load and random faults: flotilla sim
 * ├ judge     the invariants checked after every event
 * ├ scenario  scripted runs of that cluster: flotilla sim --scenario
 * └ lab       textbook situations on the Raft core: flotilla lab
 * drill       real processes under faults, with a checked history: flotilla drill
 * └ report    the cost of a drill, as JSON and HTML
 * load        throughput and latency of a real cluster: flotilla bench
 * cost        tables of CPU time per operation, for bench/costs/run
 * jmh         microbenchmarks of single components
 * page        HTML pages and charts for the reports
 * </pre>
 */
package io.flotilla.bench;
