/** The controller. Its replicated log alone decides which group owns each shard. */
package io.flotilla.shardctrler;
