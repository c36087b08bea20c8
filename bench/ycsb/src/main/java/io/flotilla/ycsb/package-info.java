/**
 * The binding through which YCSB, the Yahoo! Cloud Serving Benchmark, runs against Flotilla.
 *
 * <pre>
 * FlotillaDb      YCSB's five operations; one instance for each of its threads
 * ├ SharedClient  the one client of all instances
 * │ └ Settings    its configuration, from YCSB's properties and the environment
 * ├ Updates       writes all fields at once, or some of them in turns
 * └ Records       a record as a key and a value
 * </pre>
 */
package io.flotilla.ycsb;
