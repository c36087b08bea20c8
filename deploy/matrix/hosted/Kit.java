import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.testkit.FakeFlotilla;
import io.flotilla.testkit.FlotillaCluster;

/** Uses both stores of the test kit, and fails if one does not work. */
public final class Kit {
  public static void main(String[] arguments) {
    use(new FakeFlotilla());
    try (FlotillaCluster cluster = new FlotillaCluster().start()) {
      use(cluster);
    }
  }

  private static void use(KeyValueStore store) {
    store.blocking().watch(WatchSpec.prefix("")).close();
    store.blocking().runAtomically(tx -> tx.put("greeting", "hello"));
    System.out.println(store.blocking().scan(Range.all()).toList());
  }
}
