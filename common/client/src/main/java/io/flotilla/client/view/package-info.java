/**
 * Reads the states that the groups have pinned at a cut. Not for applications.
 *
 * <pre>
 * Views         opens views, and keeps them alive
 * PinnedView    knows which node keeps which shards, and reads from them
 * PinCalls      sends one call to such a node, and retries it
 * </pre>
 */
package io.flotilla.client.view;
