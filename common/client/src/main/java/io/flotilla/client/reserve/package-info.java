/**
 * Makes a restore or a mirror the only writer of a cluster, and starts the cluster's versions above
 * those of its source. Not for applications.
 */
package io.flotilla.client.reserve;
