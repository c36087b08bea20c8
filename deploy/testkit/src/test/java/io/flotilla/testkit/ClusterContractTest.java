package io.flotilla.testkit;

import io.flotilla.client.KeyValueStore;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FlotillaCluster.class)
class ClusterContractTest extends StoreContract {
  ClusterContractTest(KeyValueStore cluster) {
    super(cluster);
  }

  @Override
  void allow(Duration time) {}
}
