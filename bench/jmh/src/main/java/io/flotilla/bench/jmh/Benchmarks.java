package io.flotilla.bench.jmh;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.Main;

/** JMH's command line, with other defaults where those of JMH would mislead. */
public final class Benchmarks {
  private Benchmarks() {}

  public static void main(String[] arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of(arguments));
    // JMH would exit with 0 after a benchmark has failed.
    if (words.stream().noneMatch(word -> word.matches("--?foe(=.*)?"))) {
      words.addAll(0, List.of("-foe", "true"));
    }
    // The results of another cluster would show the size of the embedded one.
    if (words.stream().anyMatch(word -> word.matches("(-p=?)?endpoints=(?!embedded$).*"))) {
      words.addAll(List.of("-p", "nodes=0", "-p", "groups=0"));
    }
    Main.main(words.toArray(String[]::new));
  }
}
