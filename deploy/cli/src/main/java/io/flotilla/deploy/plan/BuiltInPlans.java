package io.flotilla.deploy.plan;

import com.google.common.io.Resources;
import io.flotilla.deploy.config.Durations;
import io.flotilla.sim.plan.Plan;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The built-in drills that are plans. */
public final class BuiltInPlans {
  public static final List<String> NAMES =
      List.of("rolling-restart", "scale-out", "scale-in", "change-setting");

  private BuiltInPlans() {}

  /** The text of a plan. If it repeats its steps, it does so for the given time. */
  public static String text(String name, double seconds) throws IOException {
    return Resources.toString(
            Resources.getResource(BuiltInPlans.class, name + ".yaml"), StandardCharsets.UTF_8)
        .replace("SECONDS", Durations.exact((long) (seconds * 1e9)));
  }

  public static Plan read(String name, double seconds) throws IOException {
    return PlanFile.read(
        name, new ByteArrayInputStream(text(name, seconds).getBytes(StandardCharsets.UTF_8)));
  }
}
