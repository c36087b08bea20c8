package io.flotilla.spring;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Nesting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * The properties below {@code flotilla}. Empty text means that a property is not set. The names are
 * those of the command's variables, such as FLOTILLA_CA.
 *
 * @param endpoints client addresses of some nodes, as host:port
 * @param deadline the time that a call may take, with its retries
 * @param ca the PEM file of the cluster's certificate authorities; turns TLS on
 * @param cert the PEM file of this client's certificate
 * @param key the PEM file of its private key
 * @param user the name of a user with a password
 * @param password the password of that user
 * @param token a token, instead of both
 * @param cache the settings of the cache manager
 * @param testKit the store of the test kit to use instead of the endpoints
 * @param clusterId the id of the expected cluster; the client uses only it and its successors
 * @param nesting what a store's atomically does inside the function of another transaction
 * @param zone where the application runs; it reads from the replicas there
 * @param passwordFile the file with the password, which is read again when that is rejected
 * @param tokenFile the file with the token, which is read again when that is rejected
 * @param consistentReads whether the function of a transaction sees only one state of the store
 */
@ConfigurationProperties("flotilla")
public record FlotillaProperties(
    @DefaultValue("127.0.0.1:7101") List<String> endpoints,
    @DefaultValue("10s") Duration deadline,
    @DefaultValue("") String ca,
    @DefaultValue("") String cert,
    @DefaultValue("") String key,
    @DefaultValue("") String user,
    @DefaultValue("") String password,
    @DefaultValue("") String token,
    @DefaultValue Cache cache,
    @DefaultValue("none") TestKit testKit,
    @DefaultValue("") String clusterId,
    @DefaultValue("join") Nesting nesting,
    @DefaultValue("") String zone,
    @DefaultValue("") String passwordFile,
    @DefaultValue("") String tokenFile,
    @DefaultValue("true") boolean consistentReads) {
  @ConstructorBinding
  public FlotillaProperties {}

  /**
   * The settings of the cache manager.
   *
   * @param enabled whether Flotilla holds the caches of the application
   * @param prefix the start of the keys of all caches; by default cache/, the application's name
   *     and a slash
   * @param timeToLive how long an entry is kept, unless its cache has a time of its own
   */
  public record Cache(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("") String prefix,
      @DefaultValue("1h") Duration timeToLive) {}

  /** The stores of the test kit. */
  public enum TestKit {
    NONE,
    FAKE,
    CLUSTER
  }

  /** Leaves out the secrets. */
  @Override
  public String toString() {
    return "FlotillaProperties" + endpoints;
  }

  ClientConfig config(Environment environment) {
    return config(ClientConfig.of(endpoints), environment);
  }

  /**
   * Refuses a half-given login or TLS, with which the client would silently connect without.
   *
   * @param base has the endpoints, and the credentials for when these properties have none
   * @param environment is asked again when a secret has been rejected
   */
  ClientConfig config(ClientConfig base, Environment environment) {
    require(cert.isEmpty() == key.isEmpty(), "set flotilla.cert and flotilla.key together");
    require(
        password.isEmpty() || passwordFile.isEmpty(),
        "set flotilla.password or flotilla.password-file, not both");
    require(
        token.isEmpty() || tokenFile.isEmpty(),
        "set flotilla.token or flotilla.token-file, not both");
    require(
        user.isEmpty() == (password + passwordFile).isEmpty(),
        "set flotilla.user and flotilla.password together");
    require(
        user.isEmpty() || (token + tokenFile).isEmpty(),
        "set flotilla.user or flotilla.token, not both");
    ClientConfig config =
        base.withDeadline(deadline)
            .withClusterIfAny(clusterId.isEmpty() ? base.cluster() : clusterId)
            .withNesting(nesting)
            .withZone(zone)
            .withConsistentReads(consistentReads);
    if (ca.isEmpty()) {
      require(
          (cert + user + token + tokenFile).isEmpty(),
          "a certificate or a login needs flotilla.ca");
      return config;
    }
    config =
        cert.isEmpty()
            ? config.withTls(Path.of(ca))
            : config.withTls(Path.of(ca), Path.of(cert), Path.of(key));
    return withLogin(config, () -> readAgain((ConfigurableEnvironment) environment));
  }

  /** Boot reads each file of a {@code configtree:}, such as a mounted Secret, only once. */
  private static FlotillaProperties readAgain(ConfigurableEnvironment environment) {
    MutablePropertySources sources = new MutablePropertySources();
    for (PropertySource<?> source : environment.getPropertySources()) {
      if (source instanceof ConfigTreePropertySource tree) {
        sources.addLast(
            new ConfigTreePropertySource(
                tree.getName(),
                tree.getSource(),
                ConfigTreePropertySource.Option.AUTO_TRIM_TRAILING_NEW_LINE));
      } else if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
        sources.addLast(source);
      }
    }
    return new Binder(
            ConfigurationPropertySources.from(sources),
            new PropertySourcesPlaceholdersResolver(sources))
        .bindOrCreate("flotilla", FlotillaProperties.class);
  }

  private ClientConfig withLogin(ClientConfig config, Supplier<FlotillaProperties> current) {
    if (!passwordFile.isEmpty()) {
      return config.withPasswordFile(user, Path.of(passwordFile));
    } else if (!password.isEmpty()) {
      return config.withPasswordSupplier(user, firstThen(password, () -> current.get().password()));
    } else if (!tokenFile.isEmpty()) {
      return config.withTokenFile(Path.of(tokenFile));
    }
    return token.isEmpty()
        ? config
        : config.withTokenSupplier(firstThen(token, () -> current.get().token()));
  }

  /** An application may have made these properties itself, so the first secret is theirs. */
  private static Supplier<String> firstThen(String first, Supplier<String> later) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    return () -> isFirst.getAndSet(false) ? first : later.get();
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw new FlotillaException(Code.INVALID_ARGUMENT, problem);
    }
  }
}
