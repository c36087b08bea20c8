package io.flotilla.threads;

import io.flotilla.client.KeyValueStore;
import io.flotilla.testkit.FakeFlotilla;
import java.util.concurrent.Executor;

class ThreadsOnFakeTest extends ThreadsContract {
  private static final FakeFlotilla FAKE = new FakeFlotilla();

  ThreadsOnFakeTest() {
    super(FAKE);
  }

  @Override
  KeyValueStore clientOn(Executor executor) {
    return FAKE.withExecutor(executor);
  }
}
