import com.google.protobuf.ByteString;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Puts a key inside and one outside app/ with each kind of login, and prints the results. */
final class Put {
  public static void main(String[] endpoints) throws Exception {
    Path ca = Path.of("certs/ca.crt");
    ClientConfig anonymous = ClientConfig.of(List.of(endpoints)).withTls(ca);
    for (ClientConfig config :
        List.of(
            anonymous.withTls(ca, Path.of("certs/ada.crt"), Path.of("certs/ada.key")),
            anonymous.withPassword("ada", Files.readString(Path.of("ada.password"))),
            anonymous.withToken(Files.readString(Path.of("ada.token")).strip()),
            anonymous)) {
      try (FlotillaClient client = FlotillaClient.connect(config)) {
        System.out.print(put(client, "app/java") + " " + put(client, "other") + ";");
      }
    }
  }

  private static String put(FlotillaClient client, String key) throws InterruptedException {
    try {
      client.put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8("v")).get();
      return "OK";
    } catch (ExecutionException failure) {
      return ((FlotillaException) failure.getCause()).code().name();
    }
  }
}
