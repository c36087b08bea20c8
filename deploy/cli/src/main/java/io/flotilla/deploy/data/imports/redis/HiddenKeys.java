package io.flotilla.deploy.data.imports.redis;

import static io.flotilla.deploy.data.imports.redis.SourceLink.command;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.Plural;
import io.flotilla.deploy.data.imports.redis.SourceServer.Database;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import redis.clients.jedis.Protocol.Command;

/**
 * Finds the keys that an abandoned migration has left on a master that does not own their slot.
 * Redis 8.4 and later hide them from {@code SCAN} and from the counts of the slots, but {@code
 * INFO} includes them. It is read last, so expiry can only lower the difference.
 */
final class HiddenKeys {
  private HiddenKeys() {}

  /**
   * Says how many keys a database hides. That holds only if nobody has written to it.
   *
   * @param scanned how many names its last scan has returned
   */
  static Optional<String> of(Database database, long scanned) {
    OptionalLong inSlots = countInSlots(database);
    long hidden =
        SourceServer.read(database.source()).keysIn(database.number()) - inSlots.orElse(scanned);
    if (hidden <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        database.source()
            + " has "
            + Plural.of(hidden, "key")
            + " that it does not list, as after an abandoned migration of a slot"
            + (inSlots.isEmpty()
                ? ", or after an expiry while writes are paused (+cluster|countkeysinslot tells"
                    + " which)"
                : "")
            + "; move stranded keys to the master of their slot, and import again");
  }

  /** Unlike a scan, this takes only a moment, and includes the expired keys that INFO has too. */
  private static OptionalLong countInSlots(Database database) {
    try (SourceLink link = new SourceLink(database.source(), database.number())) {
      // One refusal is enough for the source's log of denied commands.
      if (link.ask(command(Command.CLUSTER, "COUNTKEYSINSLOT", 0)).error().isPresent()) {
        return OptionalLong.empty();
      }
      List<SourceReply> counts =
          link.ask(
              IntStream.range(0, KeySlot.SLOTS)
                  .mapToObj(slot -> command(Command.CLUSTER, "COUNTKEYSINSLOT", slot))
                  .toList());
      return OptionalLong.of(
          counts.stream().mapToLong(count -> count.as(Long.class).orElse(0L)).sum());
    }
  }
}
