/**
 * Finds the hottest keys and tags, for {@code ctl top} and the admin page. Nothing is replicated.
 *
 * <pre>
 * HotKeys       samples a node's calls while somebody asks
 * ├ CallUses    what a call does to each of its keys
 * └ HeavyNames  keeps the names that are greatest by any Measure, in bounded memory
 * TopReport     asks all nodes, and adds their answers up
 * </pre>
 */
package io.flotilla.shardkv.top;
