/**
 * Takes the calls of {@code FlotillaClient} on the caller's thread, and starts those that there is
 * room for.
 *
 * <pre>
 * KeyCalls           starts calls on one key, and those that consist of many of them
 * ScanCalls          starts scans and counts
 * TransactionCalls   starts transactions and functions
 * CallAdmission      delays or refuses calls above the client's limit
 * CallOptions        the settings in which the variants of one client differ
 * Flushes            waits for the pending writes
 * Listeners          reports the calls of a variant that is observed
 * </pre>
 */
package io.flotilla.client.intake;
