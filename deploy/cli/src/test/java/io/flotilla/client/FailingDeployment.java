package io.flotilla.client;

/** Closes each client while it still connects, as an application does that fails to start. */
final class FailingDeployment {
  private static final int CLIENTS = 300;

  private FailingDeployment() {}

  /** Arguments: the endpoints. */
  public static void main(String[] endpoints) throws InterruptedException {
    for (int client = 0; client < CLIENTS; client++) {
      FlotillaClient.connect(endpoints).close();
    }
    // What goes on after a close needs a moment to reach the log.
    Thread.sleep(500);
  }
}
