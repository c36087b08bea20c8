/**
 * Converts between the messages of clients and the commands and results of a group. Only {@code
 * Charges}, which counts a connection's operations, has state.
 *
 * <pre>
 * OperationTable        lists the operations
 * └ KeyWrite            the properties of one write to a key
 * Intake                validates operations; builds commands
 * └ TransactionIntake   for transactions
 * RequestChecks         the checksums that show a reused id
 * RangeSteps            converts the steps of range deletes
 * ReservedCalls         validates and answers the calls about reservations
 * SuccessorRefusals     refuses calls in the name of a successor
 * RestoreRefusals       refuses reads during a restore
 * OperationRights       the rights that an operation needs
 * Answers, Refusals     build outcomes
 * └ TransactionAnswers  for transactions
 * ClientFailures        converts failures of the node's own client
 * </pre>
 */
package io.flotilla.shardkv.service.message;
