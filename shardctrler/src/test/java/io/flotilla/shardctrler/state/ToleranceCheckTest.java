package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.PlacementCommand;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One group is on the first nodes. A node is written as its zone, a slash, and its host. */
final class ToleranceCheckTest {
  private final Controller controller = new Controller();

  @ParameterizedTest(name = "{0}: {1} replicas, factor {2}, drain {3}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a/1 b/2 c/3 a/4                         | 3 | 3 | 3   | zone
          a/1 b/2 c/3 a/4                         | 3 | 3 | 1   | ''
          a/1 b/2 c/3 d/4                         | 3 | 3 | 3   | ''
          a/1 b/2 c/3 a/4 c/5                     | 3 | 3 | 3   | ''
          a/1 b/2 c/3 a/4 c/5                     | 3 | 3 | 3 5 | zone
          a/1 a/2 b/3 a/4                         | 3 | 3 | 3   | ''
          a/1 a/2 a/3 a/4                         | 3 | 3 | 3   | ''
          /1 /2 /3 a/4 a/5 a/6                    | 3 | 3 | 1 2 3 | ''
          /1 /2 /3 /1                             | 3 | 3 | 3   | host
          /1 /2 /3 /3                             | 3 | 3 | 3   | ''
          /127.0.0.1 /127.0.0.2 /127.0.0.3 /127.0.0.1 | 3 | 3 | 3 | ''
          a/1 a/2 b/3 b/4 c/5 c/6                 | 5 | 5 | 1   | ''
          a/1 a/2 b/3 b/4 c/5 a/6                 | 5 | 5 | 3   | zone
          a/1 a/2 b/3 b/4 c/5                     | 5 | 3 | 1 3 | ''
          a/1 a/2 b/3 b/4 c/5                     | 5 | 3 | 3 4 | zone
          a/1 b/2 c/3                             | 3 | 1 | 2 3 | ''
          """)
  void aDrainLosesOnlyWhatTheGroupHasAndTheOtherNodesLack(
      String nodes, int replicas, int factor, String drained, String lost) {
    create(nodes, replicas);
    controller.changed(new PlacementCommand.Shrink(factor).entry());
    ControllerState before = ControllerMachine.copyOf(controller.state()).state();

    List<Integer> ids = Stream.of(drained.split(" ")).map(Integer::valueOf).toList();
    controller.changed(new CtrlCommand.Drain(ids, true));

    assertThat(
            ToleranceCheck.lostByDrain(before, controller.state()).map(Tolerance::label).orElse(""))
        .isEqualTo(lost);
  }

  @ParameterizedTest(name = "{0}: {1} replicas")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a/1 b/2 c/3 a/4 | 3 | ''
          a/1 a/2 a/3 a/4 | 3 | ''
          a/1 a/2 b/3 b/4 | 3 | ''
          a/1 a/2 b/3 /4  | 3 | ''
          a/1 a/2 b/3 c/4 | 2 | ''
          a/1 b/2 c/3     | 1 | ''
          /1 /1 /1        | 3 | ''
          a/1 a/2 b/3 c/4 | 3 | a
          /1 /2 /2 /3     | 3 | 2
          """)
  void aToleranceIsLostOnlyIfTheNodesOfferIt(String nodes, int replicas, String domain) {
    create(nodes, replicas);

    assertThat(String.join(",", weakSpots())).isEqualTo(domain);
  }

  @Test
  void aCopyChangesTheVerdictOnlyWhenItHasEnded() {
    create("a/1 a/2 b/3 c/4", 3);
    controller.changed(new CtrlCommand.Replace(1, 2, 4));
    assertThat(weakSpots()).containsExactly("a");

    Replacement copy = controller.state().replacements().live().get(1);
    controller.changed(new CtrlCommand.Settle(copy.id(), List.of(1, 3, copy.coming())));
    assertThat(weakSpots()).isEmpty();
  }

  private List<String> weakSpots() {
    return ToleranceCheck.lost(controller.state()).stream()
        .map(ToleranceCheck.Loss::domain)
        .toList();
  }

  private void create(String nodes, int replicas) {
    List<String> domains = List.of(nodes.split(" "));
    for (int node = domains.size() + 1; node <= Controller.NODES; node++) {
      controller.changed(new PlacementCommand.ForgetNode(node).entry());
    }
    controller.changed(new CtrlCommand.RaiseLevel(FeatureLevel.LATEST, upTo(domains.size())));
    for (int node : upTo(domains.size())) {
      String[] domain = domains.get(node - 1).split("/", -1);
      controller.changed(
          new CtrlCommand.Register(
              Controller.address(node), domain[0], true, FeatureLevel.LATEST, domain[1], 0));
    }
    controller.changed(
        new CtrlCommand.Join(List.of(new CtrlCommand.NewGroup(1, upTo(replicas))), false));
    controller.changed(new PlacementCommand.Enable(replicas, false).entry());
  }

  private static List<Integer> upTo(int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }
}
