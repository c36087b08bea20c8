/**
 * Assembles the parts of one client, which all its variants share, and closes them.
 *
 * <pre>
 * ClientCore         the parts that belong to one loop
 * ├ PrimaryProbes    checks before a view that the cluster has no successor
 * ├ ClientView       gives the reads of a view the limits of other calls
 * └ RevokesOnClose   frees the locks of a client that closes
 * LastingParts       what outlives a restart, and the way to the current core
 * </pre>
 */
package io.flotilla.client.core;
