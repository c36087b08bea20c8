package io.flotilla.deploy.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a node's readiness to systemd, so that {@code systemctl restart} returns only when the
 * node is back. It runs {@code systemd-notify}, because Java has no Unix datagram sockets.
 */
public final class ServiceNotifier {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceNotifier.class);
  private static final long POLL_MILLIS = 500;

  private final Supplier<String> notReady;
  private final BooleanSupplier awaitsInit;
  private final Sender sender;
  private boolean hasStarted;
  private String sent = "";

  /** Delivers assignments of the protocol, and returns whether they arrived. */
  interface Sender {
    boolean send(List<String> assignments) throws IOException, InterruptedException;
  }

  ServiceNotifier(Supplier<String> notReady, BooleanSupplier awaitsInit, Sender sender) {
    this.notReady = notReady;
    this.awaitsInit = awaitsInit;
    this.sender = sender;
  }

  /** Reports on a started {@code process} until it ends. */
  public static void start(ServerProcess process) {
    ServiceNotifier notifier =
        new ServiceNotifier(process::notReady, process::awaitsInit, ServiceNotifier::runTool);
    Thread thread = new Thread(notifier::run, "flotilla-systemd");
    thread.setDaemon(true);
    thread.start();
  }

  /** The nodes of a new cluster count as started, because {@code init} comes after their start. */
  void report() throws IOException, InterruptedException {
    String reason = notReady.get();
    String status = reason.isEmpty() ? "ready" : "not ready: " + reason;
    boolean startsNow = !hasStarted && (reason.isEmpty() || awaitsInit.getAsBoolean());
    List<String> assignments = new ArrayList<>(List.of("STATUS=" + status));
    if (startsNow) {
      assignments.add("READY=1");
    }
    if ((startsNow || !status.equals(sent)) && sender.send(assignments)) {
      sent = status;
      hasStarted |= startsNow;
    }
  }

  private void run() {
    try {
      while (true) {
        report();
        Thread.sleep(POLL_MILLIS);
      }
    } catch (IOException missing) {
      LOG.warn("NOTIFY_SOCKET is set, but systemd learns nothing: {}", missing.getMessage());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean runTool(List<String> assignments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("systemd-notify"));
    command.addAll(assignments);
    Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (tool.waitFor() == 0) {
      return true;
    }
    LOG.warn("systemd-notify failed: {}", said.strip());
    Thread.sleep(20 * POLL_MILLIS);
    return false;
  }
}
