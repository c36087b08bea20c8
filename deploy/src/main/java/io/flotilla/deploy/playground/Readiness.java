package io.flotilla.deploy.playground;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;

/** Polls a node's readiness probe. One thread. */
final class Readiness {
  /** The timeout for an overloaded server. A server that is down fails immediately. */
  private static final int TIMEOUT_MILLIS = 10_000;

  private final URI page;

  Readiness(String admin) {
    this.page = URI.create("http://" + admin + "/readyz");
  }

  boolean isReady() {
    try {
      HttpURLConnection connection = (HttpURLConnection) page.toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      int status = connection.getResponseCode();
      connection.disconnect();
      return status == HttpURLConnection.HTTP_OK;
    } catch (IOException notYet) {
      return false;
    }
  }
}
