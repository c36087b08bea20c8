package io.flotilla.deploy.config;

import java.util.List;
import java.util.Map;

/** The FLOTILLA_* variables that the commands read. A server ignores them without a warning. */
public final class ClientVariables {
  public static final String ENDPOINTS = "FLOTILLA_ENDPOINTS";
  public static final String CLUSTER_ID = "FLOTILLA_CLUSTER_ID";
  public static final String CA = "FLOTILLA_CA";
  public static final String CERT = "FLOTILLA_CERT";
  public static final String KEY = "FLOTILLA_KEY";
  public static final String USER = "FLOTILLA_USER";
  public static final String PASSWORD = "FLOTILLA_PASSWORD";
  public static final String TOKEN = "FLOTILLA_TOKEN";

  public static final String ZONE = "FLOTILLA_ZONE";

  public static final List<String> ALL =
      List.of(ENDPOINTS, CLUSTER_ID, CA, CERT, KEY, USER, PASSWORD, TOKEN, ZONE);

  private ClientVariables() {}

  /** The addresses that {@code env} names, which may be none. */
  public static List<String> endpoints(Map<String, String> env) {
    String named = env.getOrDefault(ENDPOINTS, "");
    return named.isBlank() ? List.of() : List.of(named.trim().split("\\s*,\\s*"));
  }
}
