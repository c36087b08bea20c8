/**
 * Converts between the messages of clients and the commands and results of a group. It has no
 * state.
 *
 * <pre>
 * Intake                validates operations; builds commands
 * ├ TransactionIntake   for transactions
 * └ TimedCalls          for lifetimes and leases
 * OperationRights       the rights that an operation needs
 * Answers, Refusals     build outcomes
 * └ TransactionAnswers  for transactions
 * ClientFailures        converts failures of the node's own client
 * </pre>
 */
package io.flotilla.shardkv.service.message;
