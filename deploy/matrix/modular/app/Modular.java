package app;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Stores the client's module name and prints it. Arguments: an endpoint, the certificates. */
public final class Modular {
  public static void main(String[] arguments) {
    Path certs = Path.of(arguments[1]);
    ClientConfig config =
        ClientConfig.of(List.of(arguments[0]))
            .withDeadline(Duration.ofMinutes(1))
            .withTls(
                certs.resolve("ca.crt"), certs.resolve("admin.crt"), certs.resolve("admin.key"));
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      client.put("module", FlotillaClient.class.getModule().getName()).join();
      System.out.println(client.get("module").join().orElseThrow());
    }
  }
}
