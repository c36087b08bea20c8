package io.flotilla.deploy.command;

import com.google.common.base.Splitter;
import io.flotilla.base.shard.LeaderZones;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that names the zones of the leaders. */
public final class LeaderZonesOption {
  @Option(
      names = "--leader-zones",
      paramLabel = "ZONE,..",
      description = "Keep leaders in the first healthy zone of this list; '' allows any zone.")
  private Optional<String> text = Optional.empty();

  /** The names in their order, if the option was given. Throws if they are not valid. */
  public Optional<List<String>> names() {
    Optional<List<String>> names =
        text.map(
            all -> all.isEmpty() ? List.of() : Splitter.on(',').trimResults().splitToList(all));
    Optional<String> mistake = names.map(LeaderZones::new).flatMap(LeaderZones::mistake);
    if (mistake.isPresent()) {
      throw CommandFailure.usage("--leader-zones: %s", mistake.get());
    }
    return names;
  }
}
