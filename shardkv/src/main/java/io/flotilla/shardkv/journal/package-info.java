/**
 * The record of drastic operations: range deletes, flushes, restores, changes of role and forced
 * recoveries. It is no replicated state, so it needs neither a leader nor a feature level.
 *
 * <pre>
 * JournalRecorder  sees the steps that callers send to this node, and publishes its part of each
 * ├ Tracker        what the node has seen of one operation so far
 * └ EntryLimits    decides which operations get an entry of their own
 * JournalCopies    keeps the parts of all nodes in a file, and sends this node's to the others
 * └ Journal        holds the parts, and forgets those of the most common kind first
 * JournalEntry     joins the parts of one operation
 * </pre>
 */
package io.flotilla.shardkv.journal;
