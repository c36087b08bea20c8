/**
 * The server process: its nodes on real seams, their ports, metrics and shutdown.
 *
 * <p>{@code ServerProcess} runs one or more {@code ServerNode}s. They meet only in {@code
 * SharedDisks}, {@code MergedMetrics} and the admin port. {@code ClientPorts} holds the gRPC and
 * Redis ports of a node, with their logins and rights.
 *
 * <p>{@code Monitoring} connects {@code deploy.monitor} to the log files and ports. A new metric
 * needs a line in the resource {@code metrics.txt}. {@code StopService} answers {@code ctl
 * may-stop} and {@code ctl drain}.
 *
 * <p>systemd learns of readiness from {@code ServiceNotifier}, of a line's priority from {@code
 * Journal}, and from the exit code whether to start again, which {@code StartFaults} decides.
 */
package io.flotilla.deploy.server;
