package io.flotilla.bench.measure;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of Flotilla: its command and its jars. */
record Release(Path command, Path lib) {
  /** The release that is unpacked or checked out in {@code directory}. */
  static Release in(Path directory) {
    Path home = directory.toAbsolutePath().normalize();
    if (Files.isExecutable(home.resolve("bin/flotilla"))) {
      return new Release(home.resolve("bin/flotilla"), home.resolve("lib"));
    }
    if (Files.isExecutable(home.resolve("deploy/bin/flotilla"))) {
      return new Release(home.resolve("deploy/bin/flotilla"), home.resolve("deploy/target/lib"));
    }
    throw new IllegalArgumentException(home + " has neither bin/flotilla nor deploy/bin/flotilla");
  }

  /** The release that the user named, or else a checkout of the last release before this commit. */
  static Release previous(Lab lab) throws IOException, InterruptedException {
    if (lab.previous.isPresent()) {
      return in(lab.previous.get());
    }
    Site site = lab.site();
    String root = lab.root.toString();
    String commit =
        site.output(
            "git", "-C", root, "log", "-1", "--grep=^Release [0-9.]*$", "--format=%h", "@~");
    if (!commit.matches("\\p{XDigit}+")) {
      throw new IOException("git has no commit of an earlier release here; give --previous DIR");
    }
    Path checkout = lab.work.resolve("release-" + commit);
    if (!Files.exists(checkout)) {
      Text.say("Building the release of commit %s, which takes a few minutes once.", commit);
      Path part = site.directory("checkout");
      site.run("git", "git", "-C", root, "archive", "--output=" + part + ".tar", commit);
      site.run("tar", "tar", "-xf", part + ".tar", "-C", part.toString());
      Files.move(part, checkout);
    }
    return in(checkout);
  }

  /** Loads {@code calls} anew, so that it uses the library of this release. */
  Class<?> load(Class<? extends LibraryCalls> calls)
      throws IOException, ClassNotFoundException, URISyntaxException {
    URL classes = calls.getProtectionDomain().getCodeSource().getLocation();
    // Without the command's set-up, Logback would print every frame.
    List<Path> classPath =
        IsolatedClient.classPath(Path.of(classes.toURI()), lib).stream()
            .filter(jar -> !jar.toString().matches(".*/logback-[^/]*"))
            .toList();
    return IsolatedClient.load(classPath, calls.getName());
  }

  /** The command of a checkout builds it first, if necessary. */
  String version(Site site) throws IOException, InterruptedException {
    String said = site.output(command.toString(), "--version");
    Matcher version = Pattern.compile("(?m)^flotilla (\\d\\S+)$").matcher(said);
    if (!version.find()) {
      throw new IOException(command + " does not run: " + said);
    }
    return version.group(1);
  }
}
