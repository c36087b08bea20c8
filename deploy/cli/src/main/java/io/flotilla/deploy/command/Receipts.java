package io.flotilla.deploy.command;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.Range;

/**
 * The receipts of idempotent transactions, which by default lie outside the prefix of their work.
 */
public final class Receipts {
  /** The end of a warning. */
  public static final String ADVICE = "IdempotencyKey.under keeps receipts with their data";

  private static final ByteString PREFIX = ByteString.copyFromUtf8(IdempotencyKey.PREFIX_DEFAULT);

  private Receipts() {}

  /** Whether a command on {@code prefix} is about receipts, or includes them all. */
  public static boolean areIn(ByteString prefix) {
    return PREFIX.startsWith(prefix) || prefix.startsWith(PREFIX);
  }

  /** Whether the cluster has any. False for a user who may not look, and if the look fails. */
  public static boolean exist(FlotillaClient client) {
    return Await.end(
        client
            .scan(Range.prefix(PREFIX).keysOnly().pageSize(1))
            .handle((page, failure) -> failure == null && !page.rows().isEmpty()));
  }
}
