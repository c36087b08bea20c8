package io.flotilla.raft.core.ready;

import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.Entry;
import io.flotilla.raft.TransferResult;
import io.flotilla.raft.core.log.HardState;
import java.util.List;
import java.util.Optional;

/**
 * The work that the host must now do for one group. {@code sendNow} may be sent at once. {@code
 * hardState} and {@code entries} must become durable, never the first without the second. {@code
 * sendAfterPersist} may be sent only when they and all earlier writes are durable.
 *
 * @param hardState to persist; empty unless term or vote changed, or a new commit index accompanies
 *     entries
 * @param entries to append; a first index inside the log replaces the suffix from there
 * @param sendNow messages that depend on no write
 * @param sendAfterPersist messages that depend on this or an earlier write; drop them if the term
 *     has changed by then
 * @param committed entries to apply, in order, each returned once
 * @param readGrants reads whose quorum round is complete
 * @param fetches entries to read from the log on disk
 * @param snapshotsTo peers that need a snapshot; they get no entries until it is installed or
 *     {@code RaftCore.snapshotFailed} is called
 * @param chunks accepted snapshot chunks
 * @param changeEnd result of a membership change started here
 * @param transferEnd result of a failed leadership transfer started here
 * @param statusChanged whether role, term, leader or membership changed since the last value
 */
public record Ready(
    Optional<HardState> hardState,
    List<Entry> entries,
    List<Outbound> sendNow,
    List<Outbound> sendAfterPersist,
    List<Entry> committed,
    List<ReadGrant> readGrants,
    List<FetchRequest> fetches,
    List<Integer> snapshotsTo,
    List<ReceivedChunk> chunks,
    Optional<ChangeResult> changeEnd,
    Optional<TransferResult> transferEnd,
    boolean statusChanged) {}
