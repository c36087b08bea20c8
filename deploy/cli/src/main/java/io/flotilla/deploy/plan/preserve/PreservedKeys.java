package io.flotilla.deploy.plan.preserve;

import com.google.common.collect.Iterators;
import com.google.common.collect.PeekingIterator;
import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.base.text.Plural;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.View;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The user's keys as they were before a plan. One thread at a time.
 *
 * <p>Keeping a snapshot open until the end would be simpler, but a snapshot ends with the node that
 * holds it, and plans stop nodes. So the first snapshot is written to a file, as one hash for each
 * key. The file and the second snapshot are both sorted by key, and one pass compares them.
 */
public final class PreservedKeys implements Closeable {
  /** The file in the report's directory that lists every key that differs. */
  public static final String LIST = "changed-keys.txt";

  private static final int ATTEMPTS = 3;
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private final List<ByteString> prefixes;
  private final Path before;
  private final Path list;
  private long keys;

  /** The result of a comparison, and one line that describes it. */
  public record Comparison(boolean isSame, String text) {}

  private interface Reading<T> {
    T read(View view) throws IOException;
  }

  /** Keeps its files in {@code directory}. */
  public PreservedKeys(List<String> prefixes, Path directory) {
    this.prefixes = disjoint(prefixes);
    this.before = directory.resolve("preserved-keys.tmp");
    this.list = directory.resolve(LIST);
  }

  /**
   * Reads the keys for the first time.
   *
   * @throws CommandFailure if a prefix has no key, because a misspelt one could never fail
   */
  public void remember(FlotillaClient client) throws IOException {
    Files.createDirectories(list.getParent());
    keys = inSnapshot(client, this::save);
  }

  /** Reads the keys again. A key that has reached its expiry time may be gone. */
  public Comparison compare(FlotillaClient client) throws IOException {
    Comparison comparison = inSnapshot(client, this::merge);
    if (comparison.isSame()) {
      Files.delete(list);
    }
    return comparison;
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(before);
  }

  /** Sorts the prefixes and drops those that another covers, so that each key comes once. */
  private static List<ByteString> disjoint(List<String> prefixes) {
    List<ByteString> kept = new ArrayList<>();
    for (ByteString prefix :
        prefixes.stream().map(ByteString::copyFromUtf8).sorted(ORDER).toList()) {
      if (kept.stream().noneMatch(prefix::startsWith)) {
        kept.add(prefix);
      }
    }
    return kept;
  }

  /** Starts again if the snapshot is lost, as it is when placement removes one of its replicas. */
  private static <T> T inSnapshot(FlotillaClient client, Reading<T> reading) throws IOException {
    for (int attempt = 1; ; attempt++) {
      View view = Await.end(client.view());
      try {
        return reading.read(view);
      } catch (FlotillaException failure) {
        if (failure.code() != FlotillaException.Code.TOO_OLD || attempt == ATTEMPTS) {
          throw failure;
        }
      } finally {
        view.release().join();
      }
    }
  }

  private long save(View view) throws IOException {
    long saved = 0;
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(before)))) {
      for (ByteString prefix : prefixes) {
        Iterator<Fingerprint> rows = new SnapshotRows(view, prefix);
        if (!rows.hasNext()) {
          throw CommandFailure.usage(
              "preserve: no key begins with %s, so there is nothing to compare",
              KeyText.quoted(prefix));
        }
        for (; rows.hasNext(); saved++) {
          rows.next().write(out);
        }
      }
    }
    return saved;
  }

  private Comparison merge(View view) throws IOException {
    PeekingIterator<Fingerprint> now =
        Iterators.peekingIterator(
            Iterators.concat(
                Iterators.transform(prefixes.iterator(), each -> new SnapshotRows(view, each))));
    try (DataInputStream in =
            new DataInputStream(new BufferedInputStream(Files.newInputStream(before)));
        Writer listed = Files.newBufferedWriter(list)) {
      Differences differences = new Differences(listed);
      long expired = 0;
      for (long index = 0; index < keys; index++) {
        Fingerprint old = Fingerprint.read(in);
        while (now.hasNext() && ORDER.compare(now.peek().key(), old.key()) < 0) {
          differences.add(Differences.Kind.ADDED, now.next().key());
        }
        if (now.hasNext() && now.peek().key().equals(old.key())) {
          compareKey(old, now.next(), differences);
        } else if (old.hasExpiredAt(view.cut().time().toEpochMilli())) {
          expired++;
        } else {
          differences.add(Differences.Kind.MISSING, old.key());
        }
      }
      while (now.hasNext()) {
        differences.add(Differences.Kind.ADDED, now.next().key());
      }
      return describe(differences, expired);
    }
  }

  private static void compareKey(Fingerprint old, Fingerprint now, Differences differences)
      throws IOException {
    if (!old.value().equals(now.value())) {
      differences.add(Differences.Kind.CHANGED, old.key());
    } else if (!old.expiresLike(now)) {
      differences.add(Differences.Kind.EXPIRY, old.key());
    }
  }

  private Comparison describe(Differences differences, long expired) {
    String compared =
        Plural.of(keys, "key")
            + " below "
            + prefixes.stream().map(KeyText::quoted).collect(Collectors.joining(", "));
    String result =
        differences.isEmpty() ? "none differs" : differences.summary() + "; see " + LIST;
    return new Comparison(
        differences.isEmpty(),
        "preserve compared "
            + compared
            + (expired > 0 ? " (" + expired + " expired)" : "")
            + ": "
            + result);
  }
}
