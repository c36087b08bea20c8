/**
 * Executes jobs atomically, with optimistic concurrency. A {@code Job} is one command, or the
 * {@code Multi} of one EXEC.
 *
 * <pre>
 * Commit              reads, runs and writes, and starts again after a conflict
 * ├ CommitJobs        its jobs, with their keys and their memory
 * ├ Shortcuts         native operations that save the read
 * ├ CommitReads       reads rows, pages and clocks
 * │ └ ReadValidation  confirms the reads of a pipeline without locks
 * ├ Draft             what the jobs would write and answer
 * ├ ScriptRuns        makes the drafts of scripts, and of commands with too much work for the loop
 * │ └ Listings        KEYS and SCAN for scripts
 * ├ CommitWrites      writes a draft if its rows are unchanged
 * │ └ StagedWrites    sends the pages ahead that exceed a transaction
 * └ CommitEnd         answers the jobs, or hands them back to the CommitListener
 * </pre>
 */
package io.flotilla.shardkv.redis.commit;
