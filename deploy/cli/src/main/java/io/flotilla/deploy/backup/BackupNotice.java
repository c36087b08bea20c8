package io.flotilla.deploy.backup;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.tls.Tls;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.internal.v1.BackupTakenRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Reports a whole backup or an archived cut to the cluster, whose metrics then show its age. */
final class BackupNotice {
  private BackupNotice() {}

  static void send(List<String> endpoints, Tls tls, Duration timeout, Instant cut) {
    send(
        endpoints,
        tls,
        timeout,
        BackupTakenRequest.newBuilder().setBackupCutMs(cut.toEpochMilli()));
  }

  static void sendArchived(List<String> endpoints, Tls tls, Duration timeout, Instant cut) {
    send(
        endpoints,
        tls,
        timeout,
        BackupTakenRequest.newBuilder().setArchivedCutMs(cut.toEpochMilli()));
  }

  /** One node is enough. A failure is no reason to doubt the backup; the alert will show it. */
  private static void send(
      List<String> endpoints, Tls tls, Duration timeout, BackupTakenRequest.Builder report) {
    tls.expiry()
        .ifPresent(own ->
            report
                .setCertificateFromMs(own.from().toEpochMilli())
                .setCertificateUntilMs(own.until().toEpochMilli()));
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls)) {
      MonitorClient monitor = new MonitorClient(rpc, timeout);
      for (String endpoint : endpoints) {
        if (Await.end(monitor.backupTaken(endpoint, report.build()))) {
          return;
        }
      }
    }
  }
}
