package io.flotilla.base.rpc;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server address. All user-supplied addresses are parsed here.
 *
 * @param host a name, an IPv4 address, or an IPv6 address in brackets
 * @param port from 1 to 65535
 */
public record HostPort(String host, int port) {
  private static final int PORT_MAX = 65_535;
  private static final Pattern FORM =
      Pattern.compile("(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\p{L}\\p{N}_.-]+):([0-9]{1,5})");

  /** A numeric host is not a name. The system accepts one to four numbers of one byte each. */
  private static final Pattern NUMBERS = Pattern.compile("[0-9.]+");

  private static final String BYTE = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final Pattern IPV4 = Pattern.compile(BYTE + "(\\." + BYTE + "){0,3}");

  /**
   * Reads {@code host:port}. Names are not looked up.
   *
   * @throws IllegalArgumentException with one line that says what is wrong with the text
   */
  public static HostPort parse(String text) {
    // The other messages quote the text, which here may hold a password.
    if (text.contains("@")) {
      throw new IllegalArgumentException("an address is host:port, without a user or password");
    }
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not host:port, as in 127.0.0.1:7101" + hint(text));
    }
    HostPort read = new HostPort(parts.group(1), Integer.parseInt(parts.group(2)));
    if (read.port < 1 || read.port > PORT_MAX) {
      throw new IllegalArgumentException(
          "'" + text + "' is not host:port with a port from 1 to " + PORT_MAX);
    }
    if (read.isNumeric() && read.literal().isEmpty()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not host:port: '" + read.host + "' is not an IP address");
    }
    return read;
  }

  /** Whether the address is reachable only from this machine. */
  public boolean isLoopback() {
    return host.equalsIgnoreCase("localhost")
        || literal().map(InetAddress::isLoopbackAddress).orElse(false);
  }

  /** Whether this is the wildcard address, which cannot be advertised. */
  public boolean isEveryAddress() {
    return literal().map(InetAddress::isAnyLocalAddress).orElse(false);
  }

  /** Whether the host is an IP address, and not a name. */
  public boolean isNumeric() {
    return host.startsWith("[") || NUMBERS.matcher(host).matches();
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }

  private static String hint(String text) {
    int scheme = text.indexOf("://");
    if (scheme >= 0) {
      return ": leave out '" + text.substring(0, scheme + 3) + "' and any path";
    }
    if (text.indexOf(':') != text.lastIndexOf(':')) {
      return ": an IPv6 address stands in brackets, as in [::1]:7101";
    }
    return text.contains(":") ? "" : ": the port is missing";
  }

  /** The host as an IP literal; empty for a name. */
  private Optional<InetAddress> literal() {
    boolean isIpv6 = host.startsWith("[");
    if (!isIpv6 && !IPV4.matcher(host).matches()) {
      return Optional.empty();
    }
    try {
      // The interface after % may exist on another machine only.
      return Optional.of(InetAddress.getByName(host.replaceFirst("%[^]]*", "")));
    } catch (UnknownHostException malformed) {
      return Optional.empty();
    }
  }
}
