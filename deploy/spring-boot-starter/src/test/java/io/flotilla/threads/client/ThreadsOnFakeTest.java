package io.flotilla.threads.client;

import io.flotilla.client.KeyValueStore;
import io.flotilla.testkit.FakeFlotilla;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;

@Tag("process")
@Tag("sample")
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
