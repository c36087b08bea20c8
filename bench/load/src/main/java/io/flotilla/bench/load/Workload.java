package io.flotilla.bench.load;

import static io.flotilla.bench.load.Distribution.LATEST;
import static io.flotilla.bench.load.Distribution.UNIFORM;
import static io.flotilla.bench.load.Distribution.ZIPFIAN;

import com.google.common.collect.ImmutableBiMap;
import java.util.Set;

/**
 * A mix of operations and the way their keys are chosen. Some have a name, and {@code a} to {@code
 * f} are those of YCSB. A workload that equals such a preset has its name, however it was
 * described. Immutable.
 */
public record Workload(Mix mix, Distribution distribution) {
  /** The word for every workload that is no preset. */
  static final String CUSTOM = "custom";

  private static final ImmutableBiMap<String, Workload> PRESETS =
      ImmutableBiMap.<String, Workload>builder()
          .put("put", of("put=100", UNIFORM))
          .put("get", of("get=100", UNIFORM))
          .put("mixed", of("get=50,put=50", UNIFORM))
          .put("a", of("get=50,put=50", ZIPFIAN))
          .put("b", of("get=95,put=5", ZIPFIAN))
          .put("c", of("get=100", ZIPFIAN))
          .put("d", of("get=95,insert=5", LATEST))
          .put("e", of("scan=95,insert=5", ZIPFIAN))
          .put("f", of("get=50,rmw=50", ZIPFIAN))
          .put("txn-local", of("txn-local=100", UNIFORM))
          .put("txn-cross", of("txn-cross=100", UNIFORM))
          .put("transfer", of("transfer=100", UNIFORM))
          .buildOrThrow();

  public static final Workload PUT = named("put");
  public static final Workload GET = named("get");
  public static final Workload MIXED = named("mixed");
  public static final Workload TRANSFER = named("transfer");

  static Workload of(String mix, Distribution distribution) {
    return new Workload(Mix.parse(mix), distribution);
  }

  /**
   * The preset of this name as the command line spells it.
   *
   * @throws IllegalArgumentException naming the known ones, if there is none
   */
  public static Workload named(String word) {
    Workload preset = PRESETS.get(word);
    if (preset == null) {
      throw new IllegalArgumentException(
          "unknown workload '" + word + "': choose one of " + String.join(", ", PRESETS.keySet()));
    }
    return preset;
  }

  static Set<Workload> presets() {
    return PRESETS.values();
  }

  /** The name of its preset, or {@code custom}. */
  public String word() {
    return PRESETS.inverse().getOrDefault(this, CUSTOM);
  }

  boolean isPreset() {
    return PRESETS.containsValue(this);
  }

  boolean has(Step step) {
    return mix.steps().contains(step);
  }

  boolean isTransactional() {
    return mix.steps().stream().anyMatch(Step::isTransaction);
  }

  boolean readsValues() {
    return mix.steps().stream().anyMatch(Step::readsValues);
  }
}
