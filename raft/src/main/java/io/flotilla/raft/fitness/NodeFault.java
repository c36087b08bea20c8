package io.flotilla.raft.fitness;

import io.flotilla.internal.v1.FitnessReport;
import java.util.EnumSet;
import java.util.Set;

/**
 * What makes a node unfit although it responds and votes. Each node judges itself, so that its
 * peers, the controller and the operator all get one verdict.
 */
public enum NodeFault {
  CRASHES("keeps crashing"),
  STALLED_LOG("has a disk that hangs or crawls"),
  FAILING_CHECKPOINTS("cannot write checkpoints"),
  CLOSED_PORT("has a client port that no other node reaches");

  private final String text;

  NodeFault(String text) {
    this.text = text;
  }

  /** The faults that a node reports. */
  public static Set<NodeFault> of(FitnessReport report) {
    Set<NodeFault> faults = EnumSet.allOf(NodeFault.class);
    faults.removeIf(fault -> !fault.isIn(report));
    return faults;
  }

  /** Continues a sentence that begins with the node. */
  public String text() {
    return text;
  }

  private boolean isIn(FitnessReport report) {
    return switch (this) {
      case CRASHES -> report.getUnplannedRestarts() >= Fitness.RESTARTS_UNSTABLE;
      case STALLED_LOG -> report.getLogStalled();
      case FAILING_CHECKPOINTS -> report.getCheckpointsFailing();
      case CLOSED_PORT -> report.getPortClosed();
    };
  }
}
