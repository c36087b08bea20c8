/**
 * Keeps one cluster at the newest cut of another, and changes their roles. All of this runs in a
 * client of both clusters, as blocking code on {@code CopySeams}. All its state is in their
 * reservations.
 *
 * <pre>
 * Mirror, MirrorContext, MirrorListener  finds the direction, and starts anew after a failure
 * SwitchOver                             demotes, applies the last cut, promotes, and turns round
 * Promotion                              opens a standby, whether or not its primary answers
 * ├ Outlook, PredecessorFinder               what the primary can still give, and how to reach it
 * ├ FinalCatchUp                             gets those writes, or refuses to lose them
 * ├ Takeover, Fencing                    release the shards, and demote the predecessors
 * └ Reopening                            opens a demoted cluster again
 * Demotion                               closes a cluster to writers
 * Failback, Parting                       makes an old primary the standby of its successor
 *
 * Following                              brings a standby to the next cut, as one writer
 * ├ PrimaryMetadata, Differences            read the primary: its map and users, or all its keys
 * ├ CommonHistory                           how much of the standby's history it still has
 * └ Standby, IntervalBuffer                  stages, records and applies an interval
 *
 * Site, ClusterRole                      the role of a cluster
 * Lineages, Predecessors                 which clusters it has replaced
 * SiteRegistry                            what each controller knows of the other clusters
 * LostWriteList, Conflicts, LostWriteSink        the writes that a mirror undoes
 * WrittenKeys                            which keys a cluster has written since a token
 * SharedUsers                            the users that a promotion carries over
 * Link, StandbyRefusal                   the calls to one cluster, and why it does not fit
 * </pre>
 */
package io.flotilla.copies.mirror;
