package io.flotilla.bench.measure;

import com.google.common.collect.ObjectArrays;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A release of Flotilla, by its command. */
record Release(Path command) {
  /** The release that is unpacked or checked out in {@code directory}. */
  static Release in(Path directory) {
    Path home = directory.toAbsolutePath().normalize();
    return Stream.of("bin/flotilla", "deploy/bin/flotilla")
        .map(home::resolve)
        .filter(Files::isExecutable)
        .map(Release::new)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                home + " has neither bin/flotilla nor deploy/bin/flotilla"));
  }

  /** The command with these arguments. */
  String[] words(String... arguments) {
    return ObjectArrays.concat(command.toString(), arguments);
  }

  /** The command of a checkout builds it first, if necessary. */
  String version(ProcessScope scope) throws IOException, InterruptedException {
    String said = scope.output(words("--version"));
    Matcher version = Pattern.compile("(?m)^flotilla (\\d\\S+)$").matcher(said);
    if (!version.find()) {
      throw new IOException(command + " does not run: " + said);
    }
    return version.group(1);
  }
}
