/**
 * Keeps one cluster at the newest cut of another, and changes their roles. All of this runs in a
 * client of both clusters, as blocking code on {@code CopySeams}. All its state is in their
 * reservations.
 *
 * <pre>
 * Mirror, MirrorSetting, MirrorListener  finds the direction, and starts anew after a failure
 * SwitchOver                             demotes, applies the last cut, promotes, and turns round
 * Promotion, Demotion                    open a cluster to writers, and close it
 * WayBack                                makes an old primary the standby of its successor
 *
 * Following                              brings a standby to the next cut, as one writer
 * ├ Facts, Differences                   read the primary: its map and users, or all its keys
 * └ Standby, LatestRows                  stages, records and applies an interval
 *
 * Site, Role, Lineages                   the role of a cluster, and which of two is the primary
 * LostList, LostWrites                   the writes that a mirror undoes
 * SharedUsers                            the users that a promotion carries over
 * Link, StandbyRefusal                   the calls to one cluster, and why it does not fit
 * </pre>
 */
package io.flotilla.copies.mirror;
