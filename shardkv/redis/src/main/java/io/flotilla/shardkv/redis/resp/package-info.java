/**
 * The Redis serialization protocol, versions 2 and 3. Pure.
 *
 * <p>{@link io.flotilla.shardkv.redis.resp.RequestReader} turns a client's bytes into requests, and
 * {@link io.flotilla.shardkv.redis.resp.ReplyWriter} turns replies into bytes.
 */
package io.flotilla.shardkv.redis.resp;
