/**
 * Hands the changes of a watch to the application, so that a wait that it abandons loses none. The
 * client and the fake share it.
 *
 * <pre>
 * BufferedWatch    fills a ChangeBuffer from a Watcher
 * ChangeBuffer     offers the changes to the futures that are awaited
 * ├ Backlog        the changes that are not read yet, and the tokens around them
 * └ NextCall       one call of Watch.next
 *   ├ NextFuture   its future, which knows whether anyone awaits it
 *   └ LentChanges  its result, which knows whether anyone has read it
 * </pre>
 */
package io.flotilla.client.delivery;
