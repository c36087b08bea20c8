/**
 * Checks that a plan leaves the user's keys as they were. It only reads them.
 *
 * <pre>
 * Preservation      the check as a part of a drill: when it reads, and what it reports
 * └ PreservedKeys   reads a snapshot before the steps and one after them, and merges the two
 *   ├ SnapshotRows  the keys of one snapshot in their order, a page at a time
 *   ├ Fingerprint   what is compared of one key
 *   ├ Deletions     tells a deleted key from one whose lease has ended
 *   └ Differences   counts and names the keys that differ
 * </pre>
 */
package io.flotilla.deploy.plan.preserve;
