/**
 * Keeps a second cluster at the newest cut of a first, and promotes it. All of this runs in a
 * client of both clusters, and all its state is in the standby.
 *
 * <pre>
 * Mirror, MirrorSetting, MirrorListener  checks both clusters, and starts anew after a failure
 * ├ Following, Primary                   reads a view, then the feed, as one writer
 * └ FullCopy                             the first copy, and the repair of a gap
 * Promotion                              finishes the last interval, and releases the shards
 * Standby                                stages, records and applies an interval
 * StandbyRefusal, Steps                  why a cluster does not fit; asynchronous loops
 * </pre>
 */
package io.flotilla.copies.mirror;
