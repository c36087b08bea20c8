/**
 * Pub/sub across the nodes. Nothing is stored or replicated: a message goes from the node of its
 * publisher to each node that uses pub/sub, and that node looks for its own subscribers.
 *
 * <pre>
 * Channels           what a node's connections share
 * ├ Members          the other nodes that use pub/sub, and which of them answer
 * ├ Outbox           sends the messages of this node, in rounds
 * ├ Inbox            takes each message once, and notices those that it has missed
 * ├ Topics           the channels and patterns that have subscribers here
 * └ PubSubCommand    PUBSUB
 * Subscriber         the subscriptions of one connection, and its commands
 * Payload            the bytes that the receivers of a message share, and who pays for them
 * </pre>
 *
 * <p>As in Redis, a subscriber loses messages only with its connection. So a node closes the
 * connections of its subscribers when it finds a gap in the numbers of a sender's messages.
 */
package io.flotilla.shardkv.redis.channels;
