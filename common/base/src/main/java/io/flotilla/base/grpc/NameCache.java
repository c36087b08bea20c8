package io.flotilla.base.grpc;

import java.security.Security;

/**
 * Shortens the JDK's cache of host names, which by default hides a node's new address for 30 s and
 * a new name for 10 s. The cache belongs to the whole process, so only a main class may change it.
 */
public final class NameCache {
  private static final String SECONDS = "1";

  private NameCache() {}

  /** Takes effect only before the first lookup. Settings of the operator stay. */
  public static void shorten() {
    replaceDefault("networkaddress.cache.ttl", "sun.net.inetaddr.ttl", "");
    replaceDefault("networkaddress.cache.negative.ttl", "sun.net.inetaddr.negative.ttl", "10");
  }

  private static void replaceDefault(String key, String systemProperty, String jdkDefault) {
    String configured = Security.getProperty(key);
    if (configured == null || configured.equals(jdkDefault)) {
      Security.setProperty(key, System.getProperty(systemProperty, SECONDS));
    }
  }
}
