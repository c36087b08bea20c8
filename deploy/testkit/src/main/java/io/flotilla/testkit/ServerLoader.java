package io.flotilla.testkit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * The class loader of the servers. It shares only the JDK with the test, so their libraries cannot
 * conflict. All clusters of a JVM use one loader, because loading is most of a cluster's start.
 */
final class ServerLoader {
  private static final String FOLDER = "META-INF/flotilla-server/";
  private static Optional<ClassLoader> shared = Optional.empty();

  private ServerLoader() {}

  static synchronized ClassLoader get() throws IOException {
    if (shared.isEmpty()) {
      URL self = Objects.requireNonNull(ServerLoader.class.getResource("ServerLoader.class"));
      List<URL> path =
          self.openConnection() instanceof JarURLConnection jar ? extract(jar) : classPath();
      shared =
          Optional.of(
              new URLClassLoader(
                  "flotilla-server",
                  path.toArray(URL[]::new),
                  ClassLoader.getPlatformClassLoader()));
    }
    return shared.orElseThrow();
  }

  private static List<URL> extract(JarURLConnection connection) throws IOException {
    Path dir = Files.createTempDirectory("flotilla-server-");
    dir.toFile().deleteOnExit();
    List<URL> jars = new ArrayList<>();
    // A cached JarFile is shared with other readers, and must not be closed.
    connection.setUseCaches(false);
    try (JarFile kit = connection.getJarFile()) {
      for (JarEntry entry : Collections.list(kit.entries())) {
        if (entry.getName().startsWith(FOLDER) && !entry.isDirectory()) {
          Path copy = dir.resolve(Path.of(entry.getName()).getFileName());
          copy.toFile().deleteOnExit();
          try (InputStream content = kit.getInputStream(entry)) {
            Files.copy(content, copy);
          }
          jars.add(copy.toUri().toURL());
        }
      }
    }
    return jars;
  }

  /** In Flotilla's own build the kit is not packaged yet, and the server is on the class path. */
  private static List<URL> classPath() throws IOException {
    List<URL> entries = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      entries.add(Path.of(entry).toUri().toURL());
    }
    return entries;
  }
}
