package io.flotilla.client;

import com.google.protobuf.ByteString;

/**
 * A deadline that keys of one shard share. They are removed together when it is revoked, or is not
 * kept alive.
 *
 * @param key the key that it was granted for; other keys need the same {@code {tag}}
 * @param id unique in the shard
 */
public record Lease(ByteString key, long id) {}
