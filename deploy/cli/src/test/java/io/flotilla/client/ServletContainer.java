package io.flotilla.client;

import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;

/**
 * Deploys an application twice, each time in a class loader of its own, and prints what is left
 * afterwards. The request thread lives on, as those of a container do.
 */
final class ServletContainer {
  private static final int DEPLOYMENTS = 2;

  private ServletContainer() {}

  /** Arguments: the application's class path, an endpoint, and perhaps a folder of certificates. */
  public static void main(String[] arguments) throws Exception {
    List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    for (int deployment = 0; deployment < DEPLOYMENTS; deployment++) {
      loaders.add(deploy(arguments));
    }
    for (int tries = 0; tries < 10 && staying(loaders) > 0; tries++) {
      Thread.sleep(1_000);
      clearSoftReferences();
    }
    List<String> threads =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getContextClassLoader() instanceof URLClassLoader)
            .map(Thread::getName)
            .toList();
    System.out.println(staying(loaders) + " class loaders stay, with the threads " + threads);
  }

  private static long staying(List<WeakReference<ClassLoader>> loaders) {
    return loaders.stream().filter(loader -> !loader.refersTo(null)).count();
  }

  private static void clearSoftReferences() {
    try {
      List<byte[]> blocks = new LinkedList<>();
      while (true) {
        blocks.add(new byte[32 << 20]);
      }
    } catch (OutOfMemoryError expected) {
      System.gc();
    }
  }

  private static WeakReference<ClassLoader> deploy(String[] arguments) throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : arguments[0].split(File.pathSeparator)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Thread.currentThread().setContextClassLoader(loader);
      loader
          .loadClass(ServletContainer.class.getName() + "$Application")
          .getMethod("run", String[].class)
          .invoke(null, (Object) arguments);
      return new WeakReference<>(loader);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }
  }

  /** It keeps its settings in a static field, as many applications do. */
  public static final class Application {
    private static ClientConfig config;

    private Application() {}

    public static void run(String[] arguments) {
      config = ClientConfig.of(List.of(arguments[1])).withDeadline(Duration.ofMinutes(1));
      if (arguments.length > 2) {
        Path certs = Path.of(arguments[2]);
        config =
            config.withTls(
                certs.resolve("ca.crt"), certs.resolve("admin.crt"), certs.resolve("admin.key"));
      }
      try (FlotillaClient client = FlotillaClient.connect(config)) {
        var store = client.blocking();
        store.runAtomically(tx -> tx.put("key", tx.get("key").orElse("value")));
        store.cache("key");
        store.lock("job").close();
        store.lock("job");
        store.view().close();
        client.admin().status().join();
      }
    }
  }
}
