/**
 * Chooses the group and the node for a shard, by the map and by the hints in refusals. {@code
 * MapWatch} in the package {@code map} supplies the shard maps.
 */
package io.flotilla.client.routing;
