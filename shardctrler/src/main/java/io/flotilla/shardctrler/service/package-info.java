/**
 * The controller as a part of a node: its replicated group, the calls it serves, and the forwarding
 * of those calls from every other node.
 *
 * <pre>
 * ControllerRole, ControllerConfig           every node's part; its settings
 * ├ Registration                             registers this node with the controller
 * ├ ControllerRouter                          serves or forwards each call
 * │ ├ ControllerForwarder, ForwardedReply    one hop to the leader, and back
 * │ └ WatchRelay, WatchStream                share one long poll; stream maps to a client
 * └ LocalController, Backend                  the local replica, if there is one
 *   └ ControllerReplica                      an open replica and its work as leader
 *     ├ ReplicatedController, ControllerLog  its state machine; access to its log
 *     └ ControllerService                    the table of the leader's calls
 *       ├ Changes                            administrative changes
 *       ├ Assignments, Rebalancing           assign single shards; spread all
 *       ├ LeaderTransfers                    makes a named node lead a group
 *       ├ PlacementService                   calls about placement; runs its driver
 *       │ └ PlacementCalls, PlacementView    its calls to nodes; the dry run
 *       ├ LevelService                       raises the feature level
 *       ├ SiteService                        records other clusters
 *       ├ EvacuateCall                       moves shards out of lost groups
 *       ├ DuplicateNodeCheck                 detects two nodes with one id
 *       ├ Watchers                           long polls for a newer map
 *       ├ Survey, Loads, DownLinks           ask all nodes; their loads and dead links
 *       └ Views, Failures                    responses and error messages
 * </pre>
 */
package io.flotilla.shardctrler.service;
