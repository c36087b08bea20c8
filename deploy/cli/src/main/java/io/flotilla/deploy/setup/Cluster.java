package io.flotilla.deploy.setup;

import io.flotilla.base.rpc.HostPort;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the operator's file asks for.
 *
 * @param software the .deb or tar.gz for hosts that lack Flotilla
 * @param backup an absolute path on the first host, or a bucket
 * @param backupSecrets the text of the environment file with the bucket's credentials
 */
record Cluster(
    String name,
    List<Host> hosts,
    int replicas,
    int shards,
    Optional<Path> software,
    Optional<String> backup,
    Optional<String> backupSecrets) {
  static final int CLIENT_PORT = 7101;

  /** A machine, by its name or IP address. Its zone may be empty. */
  record Host(String name, String zone) {
    boolean isIpv6() {
      return name.contains(":");
    }

    HostPort at(int port) {
      return new HostPort(isIpv6() ? "[" + name + "]" : name, port);
    }
  }

  /** A host with the id that its certificate gives it. */
  record Member(int id, Host host) {
    String endpoint() {
      return host.at(CLIENT_PORT).toString();
    }

    /** The form that {@code controllers} and {@code init} take. */
    String asController() {
      return id + "=" + endpoint();
    }
  }

  /** The oldest members, so that neither a new host nor another order of the file changes them. */
  List<Member> controllers(List<Member> members) {
    return members.stream().sorted(Comparator.comparingInt(Member::id)).limit(replicas).toList();
  }
}
