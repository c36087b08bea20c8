import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.sun.management.OperatingSystemMXBean;
import io.flotilla.bench.simulation.cluster.Mix;
import io.flotilla.bench.simulation.cluster.SeedRunner;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs the given test classes and whole-cluster seeds ({@code 1-20}) until one fails, and prints
 * that failure in one line.
 */
final class Killers implements TestExecutionListener {
  private static final Pattern SEEDS = Pattern.compile("(\\d+)-(\\d+)");
  private static final Pattern SEED = Pattern.compile("seed[ =]*(\\d+)");
  private static final int TEXT_MAX = 150;

  private final String test;

  private Killers(String test) {
    this.test = test.substring(test.lastIndexOf('.') + 1);
  }

  public static void main(String[] killers) throws ClassNotFoundException {
    Launcher launcher = LauncherFactory.create();
    for (String killer : killers) {
      Matcher seeds = SEEDS.matcher(killer);
      if (seeds.matches()) {
        run(Long.parseLong(seeds.group(1)), Long.parseLong(seeds.group(2)));
      } else {
        launcher.execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(Class.forName(killer)))
                .build(),
            new Killers(killer));
      }
    }
  }

  private static void run(long from, long to) {
    for (long seed = from; seed <= to; seed++) {
      ByteArrayOutputStream printed = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
      SeedRunner runner = new SeedRunner(out, Runnable::run);
      try {
        runner.run(Mix.DRAWN, seed, seed, () -> false);
      } catch (RuntimeException | Error broken) {
        red("SeedsTest", Long.toString(seed), broken.toString());
      }
      if (runner.failed() > 0) {
        red("SeedsTest", Long.toString(seed), printed.toString(StandardCharsets.UTF_8));
      }
    }
  }

  @Override
  public void executionFinished(TestIdentifier what, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      TestSource source = what.getSource().orElse(null);
      String method = source instanceof MethodSource known ? "#" + known.getMethodName() : "";
      StringBuilder text = new StringBuilder();
      Throwable thrown = result.getThrowable().orElse(null);
      while (thrown != null) {
        text.append(thrown.getMessage()).append(' ');
        thrown = thrown.getCause();
      }
      Matcher seed = SEED.matcher(what.getDisplayName() + text);
      red(test + method, seed.find() ? seed.group(1) : "", text.toString());
    }
  }

  /** Prints one line: CPU seconds so far, the test, its seed and its message. */
  private static synchronized void red(String name, String seed, String text) {
    double seconds =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime() / 1e9;
    String line = text.strip().replaceAll("\\s+", " ");
    String start = line.substring(0, Math.min(TEXT_MAX, line.length()));
    System.out.println("\nRED|" + seconds + "|" + name + "|" + seed + "|" + start);
    System.out.flush();
    // Halt, because the mutated code may still be running.
    Runtime.getRuntime().halt(1);
  }
}
