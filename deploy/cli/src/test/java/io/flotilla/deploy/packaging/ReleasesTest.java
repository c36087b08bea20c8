package io.flotilla.deploy.packaging;

import static io.flotilla.deploy.packaging.Shell.CHECKOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A clone without tags can find each release, and make the next one. */
final class ReleasesTest {
  @Test
  void everyReleaseOfTheUpgradePathIsFoundInTheHistory() throws Exception {
    Shell isShallow = Shell.run(CHECKOUT, "test -e .git && git rev-parse --is-shallow-repository");
    assumeTrue(isShallow.said().equals("false"), "needs a clone with its history");
    String latest =
        Shell.run(CHECKOUT, "sed -n 's/^The latest release is \\([0-9.]*\\),.*/\\1/p' README.md")
            .said();

    // The README of a release names it before it has passed its checks and is recorded.
    int minors = Integer.parseInt(latest.split("\\.")[1]);
    for (int minor = 1; minor < minors; minor++) {
      assertThat(versionAt("0." + minor)).startsWith("0." + minor + ".");
    }
    for (String line : Files.readAllLines(CHECKOUT.resolve("deploy/releases.txt"))) {
      if (!line.startsWith("#")) {
        String release = line.split(" ")[0];
        assertThat(versionAt(release).replace("0.1.0-SNAPSHOT", "0.1.0")).isEqualTo(release);
      }
    }
  }

  @Test
  void aMinorReleaseMeansItsLastPatchAndAnUnknownOneIsRefused() throws Exception {
    assertThat(find("0.7")).isEqualTo(find("0.7.3")).isNotEqualTo(find("0.7.2"));
    for (String unknown : List.of("0.7.4", "0.70", "7.3")) {
      assertThat(find(unknown).exit()).isEqualTo(2);
      assertThat(find(unknown).said()).contains("no release " + unknown, "0.7.3");
    }
  }

  @Test
  @Tag("process")
  @EnabledOnOs(OS.LINUX)
  void aReleaseIsRecordedAndTheNextBeginsWithoutItsTag(@TempDir Path clone) throws Exception {
    Shell.standIn(clone.resolve(".ci/run"), "test ! -e target/fails");
    Shell.standIn(clone.resolve("bench/run"), "echo \"$1 of $(cat pom.xml)\" >>tables.md");
    Shell.run(
        clone,
        """
        mkdir -p deploy/{target,packaging/hosts,samples/latest} target
        mkdir -p deploy/{cli/target/interfaces,spring-boot-starter/target}
        echo old | tee deploy/samples/latest/{java,libraries}.txt
        echo new | tee deploy/{cli/target/interfaces/java,spring-boot-starter/target/libraries}.txt
        cp "$CHECKOUT"/deploy/{release,find-release,releases.txt} deploy
        cp "$CHECKOUT"/deploy/packaging/hosts/files.sh deploy/packaging/hosts
        echo target/ >.gitignore
        echo '<version>7.1.0-SNAPSHOT</version>' | tee pom.xml >chart.yaml
        echo 'The latest release is 7.0.0, which is old.' >README.md
        echo '<version>7.0.0</version>' >manual.md
        touch tables.md target/fails
        touch deploy/target/flotilla{{,-benchmarks,-ycsb}-7.1.0.{tar.gz,jar},_7.1.0_all.deb,-image.tar}
        """);
    assertThat(Shell.commitAll(clone).exit()).isZero();

    assertThat(Shell.run(clone, "deploy/release 7.1.0 jmh fleet").exit()).isEqualTo(1);
    assertThat(Shell.run(clone, "cat deploy/samples/latest/*").said()).isEqualTo("old\nold");
    assertThat(Shell.run(clone, "deploy/release 7.2.0-SNAPSHOT").said()).contains("not released");
    String checked = Shell.run(clone, "rm target/fails && git rev-parse HEAD").said();
    assertThat(Shell.run(clone, "deploy/release 7.1.0 && git tag -d v7.1.0").exit()).isZero();
    assertThat(Shell.run(clone, "git show HEAD:deploy/samples/latest/{java,libraries}.txt").said())
        .isEqualTo("new\nnew");
    assertThat(Shell.run(clone, "git show %s:tables.md".formatted(checked)).said().lines())
        .containsExactly("jmh of <version>7.1.0</version>", "fleet of <version>7.1.0</version>");

    assertThat(Shell.run(clone, "deploy/release 7.1.0").said()).contains("already released");
    assertThat(Shell.run(clone, "deploy/release 7.2.0-SNAPSHOT").exit()).isZero();
    assertThat(Shell.run(clone, "deploy/find-release").said()).isEqualTo(checked);
    assertThat(Shell.run(clone, ". deploy/packaging/hosts/files.sh; echo $previous_release").said())
        .isEqualTo(checked);
  }

  private static Shell find(String release) throws Exception {
    return Shell.run(CHECKOUT, "deploy/find-release " + release);
  }

  private static String versionAt(String release) throws Exception {
    return Shell.run(
            CHECKOUT,
            """
            commit=$(deploy/find-release %s)
            git merge-base --is-ancestor "$commit" HEAD
            git show "$commit:pom.xml" | sed -n 's|^  <version>\\(.*\\)</version>|\\1|p'
            """
                .formatted(release))
        .said();
  }
}
