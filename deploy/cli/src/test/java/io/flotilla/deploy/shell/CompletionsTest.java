package io.flotilla.deploy.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.impl.DefaultParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CompletionsTest {
  @Test
  @Tag("process")
  void completesCommandsOptionsAndKeys(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp);
        FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      node.run("put-many", "user/ada", "1", "user/bob", "2", "user/\033", "3", "zone", "4")
          .succeeded();
      node.run("count").succeeded();
      client.get("zone").join();
      Completions completions = new Completions(new CommandTree(Shell.real()).parser(), client);
      assertThat(offered(completions, "exi")).containsExactly("exists", "exit");
      assertThat(offered(completions, "ctl sta")).containsExactly("status");
      assertThat(offered(completions, "scan --rev")).containsExactly("--reverse");
      assertThat(offered(completions, "get us")).containsExactly("user/ada", "user/bob");
      assertThat(offered(completions, "put zone us")).isEmpty();
    }
  }

  private static List<String> offered(Completions completions, String line) {
    List<Candidate> candidates = new ArrayList<>();
    completions.complete(null, new DefaultParser().parse(line, line.length()), candidates);
    return candidates.stream().map(Candidate::value).toList();
  }
}
