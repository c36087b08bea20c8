/**
 * Keeps one cluster at the newest cut of another, and changes their roles. All of this runs in a
 * client of both clusters, as blocking code on {@code CopySeams}. All its state is in their
 * reservations. Replication and failover share this package, because each change of roles takes
 * over the standby's one writer.
 *
 * <pre>
 * Mirror                              finds the direction, and starts anew after a failure
 * MirrorContext, MirrorListener       what it works with; who observes it
 * SwitchOver                          exchanges the roles of the two clusters without loss
 * Promotion                           opens a standby, whether or not its primary answers
 * ├ PrimarySurvey, PredecessorFinder  ask the primary, and know how to reach it
 * ├ PromotionPlan                     what the primary can still give
 * ├ FinalCatchUp                      gets those writes, or refuses to lose them
 * ├ Takeover, Fencing                 release the shards, and demote the predecessors
 * └ Reopening                         opens a demoted cluster again
 * Demotion                            closes a cluster to writers
 * Failback, DivergencePoint           makes an old primary the standby of its successor
 *
 * StandbyReplicator                   brings a standby to the next cut, as one writer
 * ├ PrimaryMetadata, KeyDiff          read the primary: its map and users, or all its keys
 * ├ CommonHistory                     how much of the standby's history it still has
 * ├ FeedAhead                         finds the cuts that a mirror may skip
 * └ StandbyWriter, IntervalBuffer     stages, records and applies an interval
 *   └ SpaceWait, FullStandbyPolicy    hold its writes while the standby is full
 *
 * Site                                one cluster and its role
 * Lineages, Predecessors              which clusters it has replaced
 * SiteRegistry                        what each controller knows of the other clusters
 * LostWriteList, LostWriteSink        the writes that a mirror undoes; where they are saved
 * LostWriteConflicts, WrittenKeys     which of their keys the successor has written too
 * SharedUsers                         the users that a promotion carries over
 * ClusterConnection, StandbyRefusal   the calls to one cluster, and why it does not fit
 * </pre>
 */
package io.flotilla.copies.mirror;
