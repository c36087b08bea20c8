/**
 * The Java client of Flotilla. It finds the leader for each key, and retries a call until there is
 * an answer or the deadline has passed. A write takes effect at most once.
 *
 * <p><b>Start with {@link io.flotilla.client.blocking}</b>, which has every call as plain code.
 * This package has the connection, and the same calls with futures.
 *
 * <h2>Connect</h2>
 *
 * <p>Create one {@link FlotillaClient} for each cluster, and share it among all threads. {@link
 * ClientConfig} sets its deadline, TLS and login. Write your own code against {@link
 * KeyValueStore}, so that a test can pass it the fake of the test kit.
 *
 * <h2>Read and write</h2>
 *
 * <p>Every call of {@link KeyValueStore} returns a future. A read is linearizable unless you pass
 * another {@link ReadLevel}. A {@link VersionedValue} has the version that a conditional write
 * compares, and a {@link PutResult} says whether that write was stored. {@link PutOptions} lets a
 * key end after some time, or together with a {@link Lease}.
 *
 * <h2>Scan</h2>
 *
 * <p>A {@link Range} selects keys by prefix and bounds. A scan returns them in order, one {@link
 * ScanPage} at a time. A {@link View} shows all keys at one moment, for any number of reads.
 *
 * <h2>Change several keys at once</h2>
 *
 * <p>{@link KeyValueStore#atomically} runs your function with a {@link TransactionScope}, and runs
 * it again if a key that it read has changed. If you know all keys and conditions beforehand, build
 * a {@link Transaction} and get a {@link TransactionResult}. {@link TransactionLimits} bounds both.
 * An increment can have {@link SumBounds}, and {@link Written} has its sum after the commit. {@link
 * Nesting} says whether a transaction inside a function joins it.
 *
 * <h2>Follow changes</h2>
 *
 * <p>{@link KeyValueStore#watch} follows a key or a prefix. {@link io.flotilla.client.watch} has
 * its four types.
 *
 * <h2>Handle failures</h2>
 *
 * <p>A failed call completes with a {@link FlotillaException}. Only after the code {@code
 * UNKNOWN_OUTCOME} may it have taken effect.
 *
 * <h2>Administer a cluster</h2>
 *
 * <p>{@link AdminClient} manages groups, nodes and users, as {@code flotilla ctl} does. {@link
 * Secrets} hashes the passwords and tokens for it.
 */
package io.flotilla.client;

// The map for contributors. This package has only what an application names: the entry points,
// such as FlotillaClient and KeyValueStore, and the values, such as Range and FlotillaException.
//
//   restart       replaces the core after an error
//   core          assembles and closes the parts of one client
//   cluster       chooses the cluster, and follows it to a successor
//   intake        admits the application's calls, and starts them
//   blocking      waits for the calls of KeyValueStore, and converts keys and values
//   coordination  builds locks, elections and caches from those calls
//   bulk          makes one call out of many of those calls
//   atomically    runs an application's function until it commits
//   reserve       writes to a cluster that is reserved for a restore or a standby
//   view          reads what the groups have pinned at a cut
//   admin         asks the replicas of one group, for backups, comparisons and recoveries
//   transaction   commits one transaction across shards
//   scan          reads a range from all shards
//   feed          makes a watch stop at each cut
//   cut           asks for the positions of all shards at one instant
//   delivery      hands the changes of a watch to the application
//   watch         polls the leaders for changes
//   call          sends one call, and retries it until its deadline
//   session       gives each write its operation id
//   map           keeps the shard map current
//   routing       chooses the group and the node to ask
//   request       checks arguments and builds requests
//   handoff       passes work between the application's threads and the loop
//   host          provides the loop and the network
//
// The entry points use the subpackages. A subpackage uses only those below it in this list, and the
// values. Some also use an entry point that they build on or implement, such as KeyValueStore, and
// none uses FlotillaClient. .build/import-control.xml enforces that.
//
// Applications also name types of blocking, coordination, cut, feed and watch. All other
// subpackages are internal: pom.xml neither exports them to applications nor documents them.
