/**
 * Checks histories of transactions for strict serializability.
 *
 * <p>Every key holds a list, and every write appends a unique element. A read then reveals the
 * order of all earlier writes of its key, so the check needs no search. The idea is that of
 * Jepsen's Elle.
 *
 * <pre>
 * SerializabilityChecker    orders the transactions, or finds a cycle
 * ├ ListTransaction, Effect one call, and what it read and appended
 * └ ListOrder               the writes of one key, and the order that they impose
 *   └ Committed             a transaction that took effect, with those that must precede it
 * </pre>
 */
package io.flotilla.sim.history.serial;
