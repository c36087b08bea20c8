package io.flotilla.shardkv.store;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Row;

/**
 * A row of a page.
 *
 * @param row has an empty value if the value was omitted
 * @param omittedBytes the length of the omitted value; otherwise 0
 */
public record PageRow(ByteString key, Row row, int omittedBytes) {}
