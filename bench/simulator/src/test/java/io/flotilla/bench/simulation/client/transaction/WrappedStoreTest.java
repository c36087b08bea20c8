package io.flotilla.bench.simulation.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.VersionedValue;
import io.flotilla.sim.Simulation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Functions of {@code atomically} on an application's wrapper of the client. */
@Tag("slow")
final class WrappedStoreTest {
  @Test
  void aFunctionReadsWhatTheWrapperDecodes() {
    Scene scene = new Scene(new Simulation(3), 3);
    scene.begin();
    scene.await(scene.operator().put("key", "#value"));

    Optional<String> read = scene.await(decoding(scene.operator()).atomically(tx -> tx.get("key")));

    assertThat(read).contains("value");
  }

  /** Forwards the abstract methods, and overrides {@code getVersioned} to drop a header byte. */
  private static KeyValueStore decoding(KeyValueStore store) {
    InvocationHandler handler =
        (self, method, arguments) -> {
          if (method.getName().equals("getVersioned")) {
            return store
                .getVersioned((ByteString) arguments[0])
                .thenApply(found ->
                    found.map(row -> new VersionedValue(row.value().substring(1), row.version())));
          }
          return method.isDefault()
              ? InvocationHandler.invokeDefault(self, method, arguments)
              : method.invoke(store, arguments);
        };
    return (KeyValueStore)
        Proxy.newProxyInstance(
            KeyValueStore.class.getClassLoader(), new Class<?>[] {KeyValueStore.class}, handler);
  }
}
