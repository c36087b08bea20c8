/**
 * Receives the calls of the Kv service, and routes them to this node's groups or to another node.
 *
 * <pre>
 * KvService, UnaryCalls          bind the service; route and convert unary calls
 * ├ BatchConnection, Forwarding  one client's stream; relays its calls
 * │ └ Backlogs                   start the calls of a crowded stream in slices
 * │   └ CallWindow               how many of them may run
 * ├ UnaryBatches                 many operations in one unary call
 * ├ PlainScan                    scans and counts of the whole cluster
 * ├ PlainDeleteRange             drives unary range deletes
 * └ PlainTransact                coordinates unary transactions
 * StepObserver                   sees the steps of drastic operations
 * ReadResults                    refuses results that have no room
 * </pre>
 */
package io.flotilla.shardkv.service.endpoint;
