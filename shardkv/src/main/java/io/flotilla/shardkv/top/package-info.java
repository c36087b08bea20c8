/**
 * Measures where the load is: the hottest keys and tags for {@code ctl top} and the admin page, and
 * the cost of each shard for placement. Nothing is replicated.
 *
 * <pre>
 * HotKeys       samples a node's calls while somebody asks
 * ├ CallUses    what a call does to each of its keys
 * └ HeavyNames  keeps the names that are greatest by any Measure, in bounded memory
 * TopReport     asks all nodes, and adds their answers up
 * LoadMeter     always adds up the costs of each shard, and finds its busiest tag
 * └ CallCosts   what a call costs the node that serves it, and each replica
 * </pre>
 */
package io.flotilla.shardkv.top;
