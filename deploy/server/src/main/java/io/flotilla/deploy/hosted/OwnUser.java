package io.flotilla.deploy.hosted;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Admits only the connections of this process's user, and of root. A port on 127.0.0.1 is open to
 * every user of the machine, and a node without settings has no certificates. But Linux lists the
 * owner of each socket, so the user's own commands keep working without a login. Any thread.
 *
 * @param uid as the list of sockets shows it
 */
record OwnUser(String uid) implements BiPredicate<InetSocketAddress, InetSocketAddress> {
  private static final List<Path> LISTS =
      List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));
  private static final String ROOT = "0";

  /** A socket that its owner has closed is listed as root's, so no other state counts. */
  private static final String ESTABLISHED = "01";

  private static final int LOCAL = 1;
  private static final int REMOTE = 2;
  private static final int STATE = 3;
  private static final int UID = 7;

  /** Tries it on a connection of its own. Empty if the system does not tell the owner. */
  static Optional<OwnUser> find() throws IOException {
    InetAddress loopback = InetAddresses.forString("127.0.0.1");
    try (ServerSocket port = new ServerSocket(0, 1, loopback);
        Socket caller = new Socket(Proxy.NO_PROXY)) {
      caller.connect(port.getLocalSocketAddress());
      InetSocketAddress from = (InetSocketAddress) caller.getLocalSocketAddress();
      InetSocketAddress to = (InetSocketAddress) port.getLocalSocketAddress();
      return ownerOf(from, to).map(OwnUser::new);
    }
  }

  @Override
  public boolean test(InetSocketAddress from, InetSocketAddress to) {
    return ownerOf(from, to).filter(this::isTrusted).isPresent();
  }

  boolean isTrusted(String owner) {
    return owner.equals(uid) || owner.equals(ROOT);
  }

  /** The list can skip a socket while others come and go, so a miss is checked once more. */
  private static Optional<String> ownerOf(InetSocketAddress from, InetSocketAddress to) {
    return Collections.nCopies(2, LISTS).stream()
        .flatMap(List::stream)
        .flatMap(list -> ownerIn(linesOf(list), from, to).stream())
        .findFirst();
  }

  static Optional<String> ownerIn(List<String> list, InetSocketAddress from, InetSocketAddress to) {
    List<String> local = spellings(from);
    List<String> remote = spellings(to);
    return list.stream()
        .map(Splitter.on(' ').omitEmptyStrings()::splitToList)
        .filter(row -> row.size() > UID && row.get(STATE).equals(ESTABLISHED))
        .filter(row -> local.contains(row.get(LOCAL)) && remote.contains(row.get(REMOTE)))
        .map(row -> row.get(UID))
        .findFirst();
  }

  /** An IPv4 address in words of the machine's byte order, by itself and mapped to IPv6. */
  private static List<String> spellings(InetSocketAddress address) {
    String plain =
        word(address.getAddress().getAddress())
            + String.format(Locale.ROOT, ":%04X", address.getPort());
    return List.of(plain, "0".repeat(16) + word(new byte[] {0, 0, -1, -1}) + plain);
  }

  private static String word(byte[] bytes) {
    return String.format(
        Locale.ROOT, "%08X", ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt());
  }

  private static List<String> linesOf(Path list) {
    try {
      return Files.readAllLines(list);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
