package io.flotilla.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group is made where each version of Linux's tree allows it. Plain files stand for that tree.
 */
final class ControlGroupTest {
  @TempDir Path root;

  @Test
  void version1MakesItBelowTheOwnGroup() throws IOException {
    write("proc/self/cgroup", "3:cpuset:/\n2:cpu,cpuacct:/job\n0::/\n");
    write("sys/fs/cgroup/cpu/job/cgroup.procs", "");
    ControlGroup group = new ControlGroup(root, "cpu", "node");
    Path made = root.resolve("sys/fs/cgroup/cpu/job/node");
    group.limitCpu(0.15);
    assertThat(made.resolve("cpu.cfs_period_us")).hasContent("20000");
    assertThat(made.resolve("cpu.cfs_quota_us")).hasContent("3000");
  }

  @Test
  void version2MakesItInTheNearestGroupThatPassesTheControllerOn() throws IOException {
    version2("cpuset cpu memory\n");
    ControlGroup group = new ControlGroup(root, "cpu", "node");
    group.limitCpu(0.15);
    assertThat(root.resolve("sys/fs/cgroup/node/cpu.max")).hasContent("3000 20000");
    new ControlGroup(root, "memory", "node").limitMemory(7);
    assertThat(root.resolve("sys/fs/cgroup/user/node/memory.max")).hasContent("7");
  }

  @Test
  void aMachineWithoutTheControllerSaysSoInOneLine() throws IOException {
    version2("cpuset memory\n");
    assertThatThrownBy(() -> new ControlGroup(root, "cpu", "node"))
        .hasMessageStartingWith("cannot create a control group for cpu (no group above")
        .hasMessageNotContaining("\n");
  }

  private void version2(String passedOnAtTheTop) throws IOException {
    write("proc/self/cgroup", "0::/user/session\n");
    write("sys/fs/cgroup/cgroup.controllers", "cpuset cpu memory\n");
    write("sys/fs/cgroup/cgroup.subtree_control", passedOnAtTheTop);
    write("sys/fs/cgroup/user/cgroup.subtree_control", "memory\n");
    write("sys/fs/cgroup/user/session/cgroup.subtree_control", "");
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }
}
