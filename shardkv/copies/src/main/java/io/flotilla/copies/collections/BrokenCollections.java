package io.flotilla.copies.collections;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.Plural;
import java.util.Collection;
import java.util.function.Consumer;

/** The words in which all commands report what a {@link PageWalk} has found. Pure. */
public final class BrokenCollections {
  /** What to do about a broken collection in a cluster. */
  public static final String REMEDY =
      "bring each back with 'flotilla ctl restore BACKUP --prefix KEY --exact --replace' from a backup that has"
          + " it whole, or remove it with DEL";

  private BrokenCollections() {}

  /** Gives {@code lines} one line for each key. {@code place} is the cluster or a backup. */
  public static void name(Collection<ByteString> keys, Object place, Consumer<String> lines) {
    for (ByteString key : keys) {
      lines.accept(
          "the collection " + KeyText.quoted(key) + " is broken in " + place + ": it lacks pages");
    }
  }

  /** Their number, with its noun. */
  public static String count(Collection<ByteString> keys) {
    return Plural.of(keys.size(), "broken collection");
  }
}
