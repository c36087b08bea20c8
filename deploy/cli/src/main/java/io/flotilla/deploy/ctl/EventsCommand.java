package io.flotilla.deploy.ctl;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.events.Event;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.deploy.view.Table;
import io.flotilla.internal.v1.JournalContent;
import io.flotilla.internal.v1.JournalPart;
import io.flotilla.shardkv.journal.JournalEntry;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** What was done to the cluster. It asks the nodes, and needs no leader. */
@Command(
    name = "events",
    header = "List range deletes, restores and other drastic events.",
    description =
        "List the range deletes, flushes, restores, changes of role and forced recoveries of the"
            + " whole cluster, oldest first. The time of a delete lies before its first key went,"
            + " so 'ctl restore --to' can take it.")
final class EventsCommand extends ListingCommand {
  @Option(
      names = "--all",
      description = "List the newest events of every kind, such as elections and moves.")
  private boolean isAll;

  EventsCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls())) {
      MonitorClient monitor = new MonitorClient(rpc, timeout().dividedBy(2));
      NodeReports reports = reports(monitor);
      if (isAll) {
        Table table = new Table("time", "level", "kind", "seen_by", "text");
        Await.end(monitor.events(reports))
            .forEach(
                (event, nodes) ->
                    table.row(
                        Event.timestamp(event.time()),
                        event.level().name(),
                        event.kind().label(),
                        nodes,
                        event.text()));
        print(table);
      } else {
        Map<Integer, JournalContent> journals = Await.end(monitor.journals(reports));
        print(entries(reports, journals));
        noteOtherSites(reports, journals.values());
      }
    }
    return Exit.DONE;
  }

  private List<JournalEntry> entries(NodeReports reports, Map<Integer, JournalContent> journals) {
    if (journals.isEmpty()) {
      throw CommandFailure.of(
          Exit.UNAVAILABLE, "no node that answers keeps this list; it needs release 0.5.0");
    }
    reports
        .byNode()
        .forEach(
            (node, report) -> {
              boolean holdsData =
                  report.getReplicasList().stream().anyMatch(replica -> replica.getGid() != 0);
              if (holdsData && !journals.containsKey(node)) {
                shell().warn("node " + node + " keeps no such list, so counts may be too low");
              }
            });
    List<JournalPart> parts =
        journals.values().stream().flatMap(list -> list.getPartsList().stream()).toList();
    return JournalEntry.of(parts, journals::containsKey).stream()
        .filter(entry -> !entry.isHarmless())
        .toList();
  }

  /**
   * A mirror copies a range delete as single deletes, so only the primary of that time lists it.
   */
  private void noteOtherSites(NodeReports reports, Collection<JournalContent> journals) {
    if (journals.stream()
        .flatMap(list -> list.getPartsList().stream())
        .noneMatch(part -> part.getAction() == JournalPart.Action.BECOME_STANDBY)) {
      return;
    }
    shell().out().flush();
    shell()
        .say(
            "note: what was done while this cluster was a standby is listed only at the primary of that time, whose backups can undo it");
    for (SiteStatus site :
        SiteStatus.of(reports.sites().orElse(List.of()), Optional.empty(), Instant.now())) {
      shell().say("  see: flotilla ctl events --endpoints %s", site.endpoints());
    }
  }

  private void print(List<JournalEntry> entries) throws IOException {
    if (isJson()) {
      JsonText.print(shell().out(), json -> write(json, entries));
      return;
    }
    Table table = new Table("time", "action", "user", "keys", "range");
    for (JournalEntry entry : entries) {
      table.row(
          Event.timestamp(entry.began()),
          entry.action(),
          entry.user().isEmpty() ? "-" : entry.user(),
          entry.count().isEmpty() ? "-" : entry.count(),
          entry.range(ByteEscapes::escaped));
    }
    print(table);
  }

  private static void write(JsonGenerator json, List<JournalEntry> entries) throws IOException {
    json.writeStartArray();
    for (JournalEntry entry : entries) {
      json.writeStartObject();
      json.writeStringField("time", Event.timestamp(entry.began()));
      json.writeStringField("until", Event.timestamp(entry.ended()));
      json.writeStringField("action", entry.action());
      json.writeStringField("user", entry.user());
      if (entry.keys().isPresent()) {
        json.writeNumberField("keys", entry.keys().getAsLong());
        json.writeBooleanField("exact", entry.isExact());
      }
      json.writeStringField("range", entry.range(ByteEscapes::escaped));
      json.writeStringField("prefix", ByteEscapes.escaped(entry.prefix()));
      json.writeStringField("from", ByteEscapes.escaped(entry.from()));
      json.writeStringField("to", ByteEscapes.escaped(entry.to()));
      json.writeBooleanField("summary", entry.isSummary());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
