/**
 * The write-ahead log of a node: every group's entries and votes, one sync for all of them.
 *
 * <pre>
 * Wal                                    appends, syncs and reads entries
 * ├ WalConfig, WalLocation, WalListener  sizes, directory, disk events
 * ├ WalRecord, RecordKind, RecordCodec   a record and its bytes
 * ├ AppendQueue                          appends that wait for the disk
 * ├ Batch, BatchHeader                   the records of one write and sync
 * │ └ LogWatermarks                      what each batch says of the whole log
 * ├ LogTail, Segment, SegmentFiles       the write position, a file, the directory
 * ├ LogIndex, GroupIndex, EntryRuns      where the live records are
 * │ └ CoveredEntries                     entries before a checkpoint, for late followers
 * ├ EntryReader                          reads entries and checks their checksums
 * ├ WalCleaner                           copies live records out of the oldest segment
 * ├ LogTrim                              shrinks the files of a quiet log
 * └ FullDiskCompaction                   frees segments on a full disk
 * WalRecovery                            opens the log at a start
 * ├ LogScan                              reads the whole log and changes nothing
 * │ └ SegmentScan, Replay, Gaps          find batches, index them, find missing ones
 * ├ SuspectGroups, LogRepair             find groups hit by damage; repair the log
 * ├ LogPresence                          whether the open files are still in their place
 * └ RecoveredGroup, WalDamage            a group's recovered state; the damage found
 * WalDump                                lists a log for tools
 * </pre>
 *
 * <p>The log is a sequence of files {@code <20 digits>.log}, numbered without gaps; numbers on disk
 * are little-endian. A file is a sequence of batches, each starting on 512 bytes, then zeros. A
 * batch is
 *
 * <pre>
 *  0 magic "FWAL"      4 version, 104 (2, 2)  8 CRC32C of the body     12 CRC32C of the header
 * 16 length            20 groups              24 records               28 segments that follow
 * 32 batch number (8)  40 store id (8)        48 segment id (8)        56 offset in the file (8)
 * 64 synced through: the last batch known durable when this one was written (8)
 * 72 first segment: files below it hold nothing that is needed as of that batch (8)
 * 80 highest term: the highest any group has written down (8)
 * 88 records in the log so far (8)
 * 96 the first number it stands for: its own, unless others were damaged (8)
 * 104 for each group touched: gid (4), incarnation (8), first record number (8), records (4)
 *    the body: records, then zeros up to the length, a multiple of 512
 * </pre>
 *
 * The CRC of the header covers the header except itself, the CRC of the body with it; so both cover
 * everything. A record is
 *
 * <pre>
 *  0 length   4 CRC32C of what follows   8 kind (1), 0 (3)   12 gid   16 incarnation (8)
 * 24 the group's own record number (8)
 * 32 entries 1, carried 6: first index (8), count (4), then each: term (8), kind (1), size (4), bytes
 *    hard state 2: term (8), vote (4), commit (8)
 *    compaction mark 3, reset 4, lost 7, still lost 8: term (8), index (8)
 *    group removed 5: nothing
 * </pre>
 *
 * <p>Batch numbers are consecutive across all files, and record numbers within each group. An
 * unreadable batch above the highest "synced through" was torn by a crash. At or below it, the
 * batch is corrupt, and the log is never truncated there: the groups that may be affected are
 * marked, and empty batches replace the damaged ones. {@code docs/formats/log.md} describes
 * recovery.
 */
package io.flotilla.raft.wal;
