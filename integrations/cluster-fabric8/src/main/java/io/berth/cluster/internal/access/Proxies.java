package io.berth.cluster.internal.access;

import io.netty.util.NetUtil;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the proxy for a server by Go's rules. Never resolves a name.
 *
 * <p>{@code NO_PROXY} is a comma-separated list of domains and IP addresses, each with an optional port, CIDR ranges, or {@code *}.
 * {@code example.com} includes its subdomains, and {@code .example.com} is the subdomains only. Loopback addresses and {@code localhost}
 * are always reached directly.
 *
 * <p>Source: golang.org/x/net/http/httpproxy/proxy.go.
 */
final class Proxies {
  private static final Set<String> SCHEMES = Set.of("http", "https", "socks5", "socks5h");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");
  private static final Pattern CIDR = Pattern.compile("(.*)/(\\d{1,3})");

  private Proxies() {}

  /**
   * Returns the proxy, or {@code null} for a direct connection.
   *
   * @param proxyUrl the kubeconfig's {@code proxy-url}, which overrides the environment; empty if absent
   */
  static @Nullable ProxyOptions select(URI server, String proxyUrl, Map<String, String> environment) throws AccessException {
    if (!proxyUrl.isEmpty()) {
      return parse("proxy-url", proxyUrl);
    }
    String name = Target.isHttps(server) ? "HTTPS_PROXY" : "HTTP_PROXY";
    String proxy = variable(environment, name);
    return proxy.isEmpty() || isExempt(server, variable(environment, "NO_PROXY")) ? null : parse(name, proxy);
  }

  private static String variable(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  private static ProxyOptions parse(String setting, String url) throws AccessException {
    URI uri = Target.parseUrl(url, SCHEMES);
    if (uri == null) {
      throw new AccessException(setting + " is not a valid proxy address; write http://, https:// or socks5://, then host:port");
    }
    ProxyType type = switch (uri.getScheme()) {
      case "http" -> ProxyType.HTTP;
      case "https" -> ProxyType.HTTPS;
      default -> ProxyType.SOCKS5;
    };
    var proxy = new ProxyOptions().setType(type).setHost(Target.host(uri)).setPort(Target.port(uri));
    if (uri.getRawAuthority().contains("@")) {
      String[] login = uri.getAuthority().substring(0, uri.getAuthority().lastIndexOf('@')).split(":", 2);
      proxy.setUsername(login[0]).setPassword(login.length == 2 ? login[1] : "");
    }
    return proxy;
  }

  private static boolean isExempt(URI server, String noProxy) {
    String host = Target.host(server).toLowerCase(Locale.ROOT);
    InetAddress ip = NetUtil.createInetAddressFromIpAddressString(host);
    if (host.equals("localhost") || (ip != null && ip.isLoopbackAddress())) {
      return true;
    }
    return Stream.of(noProxy.toLowerCase(Locale.ROOT).split(",", -1))
        .anyMatch(entry -> matches(entry.strip(), host, ip, Target.port(server)));
  }

  private static boolean matches(String entry, String host, @Nullable InetAddress ip, int port) {
    if (entry.equals("*")) {
      return true;
    }
    Matcher cidr = CIDR.matcher(entry);
    if (cidr.matches()) {
      return ip != null && isInNetwork(ip.getAddress(), cidr.group(1), Integer.parseInt(cidr.group(2)));
    }
    Matcher withPort = HOST_AND_PORT.matcher(entry);
    if (withPort.matches()) {
      return withPort.group(2).equals(String.valueOf(port)) && matchesHost(withPort.group(1), host, ip);
    }
    return matchesHost(entry, host, ip);
  }

  private static boolean matchesHost(String entry, String host, @Nullable InetAddress ip) {
    if (ip != null) {
      return ip.equals(NetUtil.createInetAddressFromIpAddressString(entry));
    }
    return !entry.isEmpty() && (host.equals(entry) || host.endsWith(entry.replaceFirst("^(\\*?\\.)?", ".")));
  }

  private static boolean isInNetwork(byte[] address, String network, int prefixBits) {
    byte[] first = NetUtil.createByteArrayFromIpAddressString(network);
    return first != null
        && first.length == address.length
        && new BigInteger(1, first).xor(new BigInteger(1, address)).bitLength() <= address.length * Byte.SIZE - prefixBits;
  }
}
