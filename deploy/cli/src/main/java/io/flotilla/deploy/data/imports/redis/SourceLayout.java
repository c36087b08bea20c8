package io.flotilla.deploy.data.imports.redis;

import static io.flotilla.deploy.data.imports.redis.SourceLink.command;

import com.google.common.net.HostAndPort;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.Plural;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import redis.clients.jedis.Protocol.Command;

/**
 * Which servers hold the keys of the source at one moment: one server, or the masters of a cluster.
 *
 * <p>{@code CLUSTER SLOTS} alone does not tell. While a slot is migrating it lists only the old
 * master, although the new one has some of the keys, and it omits a new master without slots
 * altogether. So each master is asked for a key in each of its slots, which needs no permission
 * beyond reading, and the masters without slots must be empty. One thread.
 */
final class SourceLayout {
  /** A line of CLUSTER NODES for a working master, with no slot but those that it is importing. */
  private static final Pattern WITHOUT_SLOTS =
      Pattern.compile(
          "(?m)^\\S+ ([^\\s@,]*):(\\d+)\\S* (?:myself,)?master(?:,nofailover)?(?: \\S+){4} connected(?: \\[\\S+)*$");

  private final Source given;
  private final Map<Integer, HostAndPort> owners = new TreeMap<>();
  private final List<String> obstacles = new ArrayList<>();
  private final List<String> unchecked = new ArrayList<>();

  private SourceLayout(Source given) {
    this.given = given;
  }

  static SourceLayout read(Source given) {
    SourceLayout layout = new SourceLayout(given);
    if (SourceServer.read(given).isInCluster()) {
      try (SourceLink link = new SourceLink(given, 0)) {
        layout.readOwners(link.require(Command.CLUSTER, "SLOTS"));
        layout.masters().forEach(layout::probeSlots);
        layout.checkMastersWithoutSlots(link.ask(command(Command.CLUSTER, "NODES")));
      }
    }
    return layout;
  }

  List<Source> masters() {
    return owners.isEmpty()
        ? List.of(given)
        : owners.values().stream().distinct().map(given::at).toList();
  }

  /** Why the masters may not have all keys. */
  Optional<String> obstacle() {
    return obstacles.stream().findFirst();
  }

  /** What could not be checked, and why. */
  List<String> unchecked() {
    return unchecked;
  }

  /** Why keys may have been missed since {@code before}. */
  Optional<String> changeSince(SourceLayout before) {
    return IntStream.range(0, KeySlot.SLOTS)
        .filter(slot -> !before.ownerOf(slot).equals(ownerOf(slot)))
        .mapToObj(slot -> "slot " + slot + " got another master, by resharding or a failover")
        .findFirst()
        .or(this::obstacle);
  }

  private Optional<HostAndPort> ownerOf(int slot) {
    return Optional.ofNullable(owners.get(slot));
  }

  private void readOwners(SourceReply ranges) {
    for (SourceReply range : ranges.items()) {
      SourceReply host = range.item(2).item(0);
      HostAndPort master =
          addressOf(host.content().isPresent() ? host.text() : "", range.item(2).item(1).number());
      IntStream.rangeClosed((int) range.item(0).number(), (int) range.item(1).number())
          .forEach(slot -> owners.put(slot, master));
    }
    if (owners.isEmpty()) {
      throw CommandFailure.of(
          Exit.UNAVAILABLE, "%s is in a cluster that has no slots; give another node", given);
    } else if (owners.size() < KeySlot.SLOTS) {
      unchecked.add(
          "whether the source once had keys in the "
              + Plural.of(KeySlot.SLOTS - owners.size(), "slot")
              + " without a master");
    }
  }

  /** A node without a known host has that of the node that was asked. */
  private HostAndPort addressOf(String host, long port) {
    return HostAndPort.fromParts(
        host.isEmpty() || host.equals("?") ? given.address().getHost() : host, (int) port);
  }

  /** The old master of a migrating slot responds with ASK for each key that it does not have. */
  private void probeSlots(Source master) {
    List<Integer> slots =
        owners.keySet().stream().filter(slot -> master.address().equals(owners.get(slot))).toList();
    try (SourceLink link = new SourceLink(master, 0)) {
      List<SourceReply> replies =
          link.ask(
              slots.stream().map(slot -> command(Command.EXISTS, KeySlot.keyIn(slot))).toList());
      for (int i = 0; i < slots.size(); i++) {
        String error = replies.get(i).error().orElse("");
        if (error.equals("ASK") || error.equals("MOVED")) {
          obstacles.add("slot " + slots.get(i) + " is migrating away from " + master);
        } else if (error.equals("CLUSTERDOWN")) {
          obstacles.add(master + " reports that its cluster is down");
        }
      }
    }
  }

  /** An abandoned migration leaves keys there, and no trace at the old master. */
  private void checkMastersWithoutSlots(SourceReply nodes) {
    if (nodes.error().isPresent()) {
      unchecked.add(
          "whether an abandoned migration has left keys on a master without slots, because "
              + given
              + " rejects CLUSTER NODES; its user needs +cluster|nodes");
      return;
    }
    for (MatchResult line : WITHOUT_SLOTS.matcher(nodes.text()).results().toList()) {
      Source master = given.at(addressOf(line.group(1), Long.parseLong(line.group(2))));
      try {
        long keys = SourceServer.read(master).total("keys");
        if (keys > 0) {
          obstacles.add(master + " has no slots, but " + Plural.of(keys, "key"));
        }
      } catch (CommandFailure unreadable) {
        unchecked.add("whether " + master + ", which has no slots and cannot be read, has keys");
      }
    }
  }
}
