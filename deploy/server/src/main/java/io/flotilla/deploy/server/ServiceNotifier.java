package io.flotilla.deploy.server;

import io.flotilla.base.text.Reasons;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

  private final Supplier<String> notReady;
  private final BooleanSupplier awaitsInit;
  private final Systemd systemd;
  private Optional<Boolean> isPartOfBoot = Optional.empty();
  private boolean hasStarted;
  private String sent = "";
  private String lastFailure = "";

  /** The service manager. */
  interface Systemd {
    /** Delivers assignments of the protocol of sd_notify(3). */
    void send(List<String> assignments) throws IOException, InterruptedException;

    boolean isBooting() throws IOException, InterruptedException;
  }

  ServiceNotifier(Supplier<String> notReady, BooleanSupplier awaitsInit, Systemd systemd) {
    this.notReady = notReady;
    this.awaitsInit = awaitsInit;
    this.systemd = systemd;
  }

  /** Reports on a started {@code process} until it ends. */
  public static void start(ServerProcess process) {
    ServiceNotifier notifier =
        new ServiceNotifier(process::notReady, process::awaitsInit, new Tools());
    Thread thread = new Thread(notifier::run, "flotilla-systemd");
    thread.setDaemon(true);
    thread.start();
  }

  /** Sends what has changed, and returns the time until the next report. */
  Duration report() throws InterruptedException {
    try {
      sendChanges();
      lastFailure = "";
      return POLL;
    } catch (IOException | RuntimeException failure) {
      String reason = Reasons.of(failure);
      if (!reason.equals(lastFailure)) {
        LOG.warn("a report to systemd has failed, and is tried again: {}", reason);
      }
      lastFailure = reason;
      return AFTER_FAILURE;
    }
  }

  /**
   * Two starts end before the node is ready. A boot must not depend on other hosts, and {@code
   * init} comes after the start of a new cluster's nodes.
   */
  private void sendChanges() throws IOException, InterruptedException {
    String reason = notReady.get();
    String status = reason.isEmpty() ? "ready" : "not ready: " + reason;
    boolean startsNow =
        !hasStarted && (reason.isEmpty() || isPartOfBoot() || awaitsInit.getAsBoolean());
    List<String> assignments = new ArrayList<>(List.of("STATUS=" + status));
    if (startsNow) {
      assignments.add("READY=1");
    }
    if (startsNow || !status.equals(sent)) {
      systemd.send(assignments);
      sent = status;
      hasStarted |= startsNow;
    }
  }

  /** One answer is enough, because a boot cannot end before this start does. */
  private boolean isPartOfBoot() throws IOException, InterruptedException {
    if (isPartOfBoot.isEmpty()) {
      isPartOfBoot = Optional.of(systemd.isBooting());
    }
    return isPartOfBoot.get();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(report().toMillis());
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reaches systemd through its commands. */
  private static final class Tools implements Systemd {
    @Override
    public void send(List<String> assignments) throws IOException, InterruptedException {
      Process tool = spawn("systemd-notify", assignments);
      String said = outputOf(tool);
      if (tool.exitValue() != 0) {
        throw new IOException("systemd-notify: " + said);
      }
    }

    /** A host without D-Bus gives this user no answer, which counts as no. */
    @Override
    public boolean isBooting() throws IOException, InterruptedException {
      String state = outputOf(spawn("systemctl", List.of("is-system-running")));
      return state.lines().anyMatch(List.of("initializing", "starting")::contains);
    }

    private static Process spawn(String tool, List<String> arguments) throws IOException {
      List<String> command = new ArrayList<>(List.of(tool));
      command.addAll(arguments);
      return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static String outputOf(Process tool) throws IOException, InterruptedException {
      String said = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      tool.waitFor();
      return said.strip();
    }
  }
}
