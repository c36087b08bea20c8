package io.flotilla.threads.client;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.KeyValueStore;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Runs {@link ThreadsContract} on the fake, and on the cluster whose endpoints it is given. */
final class ContractMain {
  private ContractMain() {}

  static void main(String[] arguments) {
    try (FlotillaClient connected = FlotillaClient.connect(arguments[0])) {
      FlotillaClient client = connected.withDeadline(Duration.ofMinutes(1));
      run(ThreadsOnFakeTest::new);
      run(() ->
          new ThreadsContract(client) {
            @Override
            KeyValueStore clientOn(Executor executor) {
              return client.withExecutor(executor);
            }
          });
    } catch (ReflectiveOperationException failure) {
      failure.printStackTrace();
      // The pool of a failed test may still have threads.
      System.exit(1);
    }
  }

  private static void run(Supplier<ThreadsContract> contract) throws ReflectiveOperationException {
    for (Method test : ThreadsContract.class.getDeclaredMethods()) {
      if (test.isAnnotationPresent(Test.class)) {
        run(test, contract.get());
      } else if (test.isAnnotationPresent(ParameterizedTest.class)) {
        for (ThreadKind kind : ThreadKind.values()) {
          run(test, contract.get(), kind);
        }
      }
    }
  }

  private static void run(Method test, ThreadsContract contract, Object... arguments)
      throws ReflectiveOperationException {
    System.out.println(test.getName() + " " + Arrays.toString(arguments));
    test.invoke(contract, arguments);
  }
}
