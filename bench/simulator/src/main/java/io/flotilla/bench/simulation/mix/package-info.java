/**
 * The features that a seed draws, and the load that they share. The reference model judges that
 * load.
 *
 * <pre>
 * Mix, Feature, Exclusions                   what a seed draws, and what is left out
 * Activity, Run                              the work of a feature; the parts that it uses
 * ├ Transactions, Ttls, Leases, Increments   features that add calls to the mixed load
 * ├ Ranges                                   adds range deletes and ranges in transactions
 * ├ LargeDeletes                             deletes many keys of its own in several steps
 * ├ Watches, JudgedWatcher, Backups          features that read what it has written
 * ├ Feeds, JudgedFeed, Route                 feeds; library or plain gRPC, and the judge of gaps
 * ├ Archives, Series, Restores               backups and the archive; their store; their judge
 * ├ Repairs                                  judges dry runs, and restores that only add keys
 * ├ CopiedRows                               judges the rows of a restored cluster
 * ├ Standbys                                 sets up a second site, with its users and clients
 * ├ Promotions                               another standby, which is promoted during the faults
 * ├ ListTransactions, TransactIds            transactions on keys of their own
 * ├ Functions                                random functions in atomically, replayed in order
 * │ └ FunctionBodies, FunctionStep           draws them; what each step calls and must see
 * ├ Application, ApplicationCalls            the only writer of its keys, with blocking calls
 * │ └ ModelKeys, DrawnRange                  the keys and ranges that both features expect
 * ├ WideCalls                                transactions and range deletes at their limits
 * ├ Counts                                   counts all keys, while the keys of locks move
 * ├ Flood                                    a client that floods, and one that must pass it
 * ├ MovedLocks, ActivationGate               a lock arrives while a scan and a backup wait
 * ├ StarvedHolder, Renewals                  a lock whose renewals fail; its holder's network
 * ├ RedisClients                             clients of the Redis port, on keys of their own
 * ├ TypedRows                                heads and pages, and native calls on their keys
 * ├ CutTakers, CutFaults                     clients that take cuts; faults in their rounds
 * ├ Users, UserGate, Trespasses              a client with few rights; its login; what it may not
 * ├ Hoard                                    that user's quota, which it fills and frees
 * ├ Placement, WrongClock, OldLevel          features of the nodes
 * ├ Zones                                    puts nodes and clients into distant zones
 * ├ Quota, Compactions, LargeValues          features of their disks
 * ├ KeySurveys                               asks for hot keys and usage, and judges the answers
 * ├ Frames                                   sends the batches as native frames
 * └ ShortSessions, TightLimits               other settings
 * Rewriting, Corrections, EndedLeases        an ending in which the server rewrites keys
 * MixedLoad                                  the calls of all features on the same keys
 * ├ MixedClient, MixedKeys                   one process; the keys, values and lifetimes
 * └ BasicRequests, TimedRequests             calls without and with a lifetime
 * AppliedChanges                             tells the model of changes and locks
 * └ StoredChanges, NodeHistory               which nodes must have a change on disk
 * Tallies                                    holds the tallies of the shards to those changes
 * TimeDoubts, LeaseGraces                    tell it of the outages that allow and require a grace
 * </pre>
 */
package io.flotilla.bench.simulation.mix;
