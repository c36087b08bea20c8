/**
 * The program behind {@code bench/run}. It measures Flotilla and other stores, and writes the
 * manual's tables.
 *
 * <pre>
 * Measure, Part                     the command; its parts and their order
 * ├ StartPart, PeersPart, ...       one measurement each; a name in the plural has several alike
 * └ Lab                             what a part works with
 *   ├ Site, Linux                   owns processes and files; reads /proc
 *   ├ ControlGroup                  limits the memory or the CPU of a server
 *   ├ CountingRelay                 counts the traffic of a command
 *   └ Driver                        warms stores up, and lets loads take turns
 *     ├ Load, Turns, Results        what is called; the figures of one load; those of several
 *     ├ Sample                      one figure's rounds, and whether two figures differ
 *     └ Bystander, Filling          a writer beside an event; the load of millions of keys
 * Store                             running servers and their clients
 * ├ Cluster, Release                a playground; the release that it runs
 * ├ Servers                         servers as they are shipped, which can grow and restart
 * ├ Peers                           etcd, Redis and RheaKV, with the project bench/measure/peers
 * ├ BareExchange, BareServer        only the messages and syncs of a put
 * ├ BareLoop, BareClient            only the read and the write of a socket
 * ├ CrowdCalls                      one of many clients of a Flotilla release
 * ├ RedisLoad                       connections that speak the Redis protocol
 * └ IsolatedClient, LibraryCalls    a client with its own libraries; that of a Flotilla release
 * Growth, Documents, Timing         loads one large store in stages; its rows; times its calls
 * └ DiskStore, SoloNode, Rocks      one server, or RocksDB with the project bench/measure/rocksdb
 * Section, Table, Text              the results of a part as Markdown
 * Manual                            writes them between the markers of the pages
 * </pre>
 */
package io.flotilla.bench.measure;
