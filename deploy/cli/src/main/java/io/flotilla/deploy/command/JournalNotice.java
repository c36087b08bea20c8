package io.flotilla.deploy.command;

import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Tls;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.internal.v1.JournalPart;
import io.flotilla.internal.v1.JournalPart.Action;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reports a drastic operation whose calls look ordinary to the nodes, for {@code ctl events}. */
public final class JournalNotice {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final FlotillaClient client;
  private final List<String> endpoints;
  private final Tls tls;
  private final Shell shell;
  private final JournalPart.Builder note;

  /** A notice of one run of a command. */
  JournalNotice(
      FlotillaClient client, List<String> endpoints, Tls tls, Shell shell, Action action) {
    this.endpoints = endpoints;
    this.client = client;
    this.tls = tls;
    this.shell = shell;
    this.note = JournalPart.newBuilder().setAction(action).setSource(new SecureRandom().nextLong());
  }

  /** Tells one data node. A later call adds the count. A failure does not stop the command. */
  public void send(ByteString prefix, String detail, OptionalLong keys) {
    keys.ifPresent(note::setKeys);
    note.setPrefix(prefix).setDetail(detail);
    String reason = "the cluster has no group";
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      MonitorClient monitor = new MonitorClient(rpc, TIMEOUT);
      for (String address : addresses()) {
        Optional<RpcFailure> failure = Await.end(monitor.note(address, note.build()));
        if (failure.isEmpty()) {
          return;
        }
        reason = failure.get().message();
      }
    } catch (FlotillaException unanswered) {
      reason = Reasons.of(unanswered);
    }
    shell.warn("'ctl events' may not show this command: " + reason);
  }

  /** The endpoints come first, because they are known to be reachable from here. */
  private List<String> addresses() {
    ShardMap map = Await.end(client.admin().query(-1));
    Stream<String> ofMap = map.replicaNodes().stream().map(NodeAddress::client);
    return Stream.concat(endpoints.stream(), ofMap).distinct().toList();
  }
}
