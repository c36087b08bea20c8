package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Answer.Kind;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.OptionalLong;

/** The key of one {@link Change}, and what the change can do with it. */
public interface ChangeTarget {
  /** The row before the change. It is read on demand, because a put does not need it. */
  Optional<Row> row() throws StoreDamage;

  /** The version before the change; 0 if the key is absent. */
  long version() throws StoreDamage;

  /** Sets the value without reading the old one. */
  Answer replace(ByteString value, Optional<HeadHint> hint) throws StoreDamage;

  /** Sets value and lifetime, and answers {@code kind} with the new version. */
  Answer write(ByteString value, Lifetime lifetime, Kind kind) throws StoreDamage;

  /** Sets a value that does not expire, if a condition holds. */
  Answer writeIf(boolean holds, ByteString value, Kind taken, Kind refused) throws StoreDamage;

  /** A write whose condition holds. Its caller has taken the row for a string. */
  Answer update(ByteString value, Lifetime lifetime, Kind kind) throws StoreDamage;

  boolean isCollection() throws StoreDamage;

  /** Adds to a decimal number. A key that this creates gets {@code ifNew}. */
  Answer add(long delta, Lifetime ifNew) throws StoreDamage;

  Answer delete() throws StoreDamage;

  /** The lifetime that {@code term} gives from now on. */
  Lifetime lifetime(RequestedLifetime term, TimeBounds now);

  /** Gives a key the lifetime of {@code timed}. Without a value, the key must exist. */
  Answer writeWith(Change.Timed timed, OptionalLong ifVersion, Optional<ByteString> value)
      throws StoreDamage;

  Answer grant(Change.Grant grant);

  Answer keepAlive(Change.KeepAlive renewal) throws StoreDamage;

  Answer revoke(long lease) throws StoreDamage;
}
