package io.flotilla.deploy.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** What a line of bash has printed to both of its outputs, and its exit code. */
record Shell(int exit, String said) {
  static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

  /** A git hook's variables would lead the line's git to the hook's repository. */
  static Shell run(Path directory, String line) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder("bash", "-ec", line).directory(directory.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("CHECKOUT", CHECKOUT.toString());
    Process bash = builder.redirectErrorStream(true).start();
    bash.getOutputStream().close();
    String said = new String(bash.getInputStream().readAllBytes(), UTF_8);
    return new Shell(bash.waitFor(), said.strip());
  }

  /** Writes a script that stands in for a program. */
  static void standIn(Path file, String script) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/usr/bin/env bash\n" + script + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /** Makes a repository whose commits do not depend on the user's settings. */
  static Shell commitAll(Path directory) throws IOException, InterruptedException {
    return run(
        directory,
        """
        git init -q
        git config user.name Ada && git config user.email ada@example.invalid
        git config commit.gpgSign false && git config tag.gpgSign false
        git add . && git commit -qm Start
        """);
  }
}
