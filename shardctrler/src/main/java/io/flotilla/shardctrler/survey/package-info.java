/**
 * Asks the nodes for what the controller's log does not hold. A {@code Survey} sends the requests.
 * {@code ShardLoads}, {@code DownLinks} and {@code DuplicateNodeCheck} interpret the answers.
 * {@code IdClaims} keeps the id of a silent node for it.
 */
package io.flotilla.shardctrler.survey;
