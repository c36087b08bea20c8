package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets a key. */
@Command(
    name = "put",
    header = "Set the value of a key.",
    description = "Set KEY to VALUE. If VALUE is -, it is read from standard input.")
public final class PutCommand extends DataCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE")
  private Optional<String> value = Optional.empty();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the value from FILE instead of VALUE.")
  private Optional<String> file = Optional.empty();

  @Option(
      names = "--if-version",
      paramLabel = "V",
      description = "Write only if KEY has version V, where 0 means absent; otherwise exit with 1.")
  private Optional<Long> version = Optional.empty();

  @Mixin private LifetimeOptions lifetime = new LifetimeOptions();

  @Option(names = "--keep-ttl", description = "Keep the key's current TTL or lease.")
  private boolean keepsLifetime;

  @Mixin private WriteOutput output = new WriteOutput();

  public PutCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    ByteString name = Arguments.key(key);
    ByteString bytes = Arguments.value(value, file, shell());
    Optional<PutOptions> options =
        askedLifetime().map(given -> version.map(given::ifVersion).orElse(given));
    if (options.isPresent()) {
      return output.report(await(client.put(name, bytes, options.get())), shell());
    }
    PutResult result =
        version.isPresent()
            ? await(client.putIfVersion(name, bytes, version.get()))
            : new PutResult(true, await(client.putVersioned(name, bytes)));
    return output.report(result, shell());
  }

  private Optional<PutOptions> askedLifetime() {
    if (keepsLifetime && lifetime.given().isPresent()) {
      throw CommandFailure.usage("--keep-ttl takes neither --ttl nor --lease");
    }
    return keepsLifetime ? Optional.of(PutOptions.keepLifetime()) : lifetime.given();
  }
}
