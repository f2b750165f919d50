package io.berth.cluster.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.net.ProxyOptions;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only chooses proxies; nothing is resolved or called. */
final class ProxiesTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      api.k8s.example      | ''                  | false
      api.k8s.example      | a, K8S.example ,    | true
      api.k8s.example      | 8s.example          | false
      api.k8s.example      | *.k8s.example       | true
      k8s.example          | .k8s.example        | false
      k8s.example          | k8s.example:443     | true
      k8s.example:6443     | k8s.example:443     | false
      k8s.example          | a,*                 | true
      192.0.2.129          | 192.0.2.128/25      | true
      192.0.2.127          | 192.0.2.128/25      | false
      192.0.2.1            | 192.0.2.1/33,2.1    | false
      192.0.2.1            | a_b, 192.0.2.1      | true
      [2001:db8::1]        | 2001:db8::/32       | true
      [2001:db8::1]        | 0.0.0.0/0           | false
      [2001:db8::1]        | [2001:db8:0::1]:443 | true
      localhost            | ''                  | true
      127.0.0.2            | ''                  | true
      [::1]                | ''                  | true
      """)
  void noProxyIsReadAsGoReadsIt(String host, String noProxy, boolean direct) throws IOException {
    var environment = Map.of("HTTPS_PROXY", "proxy.example", "no_proxy", noProxy);

    assertThat(Proxies.select(URI.create("https://" + host), "", environment) == null).isEqualTo(direct);
  }

  @ParameterizedTest
  @CsvSource({"https, '', HTTP upper.example:3128", "http, '', HTTPS p.example:443", "https, socks5://s.example, SOCKS5 s.example:1080"})
  void proxyUrlWinsThenTheVariableOfTheServersScheme(String scheme, String proxyUrl, String expected) throws IOException {
    var environment = Map.of("HTTPS_PROXY", "upper.example:3128", "https_proxy", "lower.example", "http_proxy", "https://p.example");

    ProxyOptions proxy = Proxies.select(URI.create(scheme + "://k8s.example"), proxyUrl, environment);

    assertThat(proxy.getType() + " " + proxy.getHost() + ":" + proxy.getPort()).isEqualTo(expected);
  }
}
