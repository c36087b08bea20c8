package io.flotilla.shardkv.group;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.digest.EffectChain;
import io.flotilla.shardkv.rules.ShardRows;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rows in a store. Every change is also mixed into the chain, and the work is counted. */
final class StoreRows implements ShardRows {
  /** What it costs to find or change a key, as so many bytes of a value. */
  private static final int KEY_WORK_BYTES = 256;

  private final KvStore store;
  private EffectChain chain = new EffectChain(0);
  private long workBytes;

  StoreRows(KvStore store) {
    this.store = store;
  }

  EffectChain chain() {
    return chain;
  }

  /** The bytes of all values that were read or written, and of the keys found or changed. */
  long workBytes() {
    return workBytes;
  }

  /** Resumes from the chain of a checkpoint. */
  void resume(EffectChain recovered) {
    chain = recovered;
  }

  @Override
  public Optional<Row> get(Namespace namespace, RowKind kind, ByteString key) throws StoreDamage {
    Optional<Row> row = store.get(namespace, kind, key);
    if (kind == RowKind.DATA && row.isPresent()) {
      workBytes += row.get().value().size();
    }
    return row;
  }

  @Override
  public Optional<RowHead> head(Namespace namespace, ByteString key) throws StoreDamage {
    return store.head(namespace, key);
  }

  @Override
  public Optional<RowHead> head(Namespace namespace, ByteString key, HeadHint hint)
      throws StoreDamage {
    return store.head(namespace, key, hint);
  }

  @Override
  public List<KeyHead> heads(Namespace namespace, KeyRange range, int max) throws StoreDamage {
    List<KeyHead> heads = new ArrayList<>();
    forEachHead(namespace, range, max, heads::add);
    return heads;
  }

  @Override
  public void forEachHead(Namespace namespace, KeyRange range, int max, KeyHead.Visitor action)
      throws StoreDamage {
    store.forEachHead(
        namespace,
        range,
        max,
        each -> {
          count(each.key());
          action.visit(each);
        });
  }

  private void count(ByteString key) {
    workBytes += KEY_WORK_BYTES + key.size();
  }

  @Override
  public void put(Namespace namespace, RowKind kind, ByteString key, Row row) {
    store.put(namespace, kind, key, row);
    mix(namespace, kind, key, row);
  }

  @Override
  public void overwrite(Namespace namespace, ByteString key, Row row) {
    store.overwrite(namespace, key, row);
    mix(namespace, RowKind.DATA, key, row);
  }

  @Override
  public void putBrief(Namespace namespace, ByteString key, Row row) {
    store.putBrief(namespace, key, row);
    mix(namespace, RowKind.SESSION, key, row);
  }

  private void mix(Namespace namespace, RowKind kind, ByteString key, Row row) {
    mix(namespace, kind, key);
    workBytes += kind == RowKind.DATA ? row.value().size() : 0;
    chain.mix(row.value());
    chain.mix(row.counter());
    chain.mix(row.lifetime());
  }

  @Override
  public void remove(Namespace namespace, RowKind kind, ByteString key) {
    store.remove(namespace, kind, key);
    mix(namespace, kind, key);
  }

  @Override
  public RowCursor scan(Namespace namespace, RowKind kind, ByteString fromInclusive) {
    return store.scan(namespace, kind, fromInclusive);
  }

  /** Purging is local to each replica, so it is not part of the chain. */
  @Override
  public void dropNamespace(Namespace namespace) {
    store.dropNamespace(namespace);
  }

  private void mix(Namespace namespace, RowKind kind, ByteString key) {
    count(key);
    chain.mix(namespace.shard());
    chain.mix(namespace.epoch());
    chain.mix(kind.code());
    chain.mix(key);
  }
}
