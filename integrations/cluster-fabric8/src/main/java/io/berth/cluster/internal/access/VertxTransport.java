package io.berth.cluster.internal.access;

import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.fabric8.kubernetes.client.vertx5.Vertx5HttpClient;
import io.fabric8.kubernetes.client.vertx5.Vertx5HttpClientFactory;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.internal.http.HttpClientInternal;
import io.vertx.core.net.ClientOptionsBase;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import io.vertx.ext.web.client.WebClientOptions;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/** Opens fabric8's Vert.x client with a given TLS context, server name and proxy, and without fabric8's interceptors. */
final class VertxTransport extends Vertx5HttpClientFactory {
  private static final int CONNECT_SECONDS = 10;

  private final SslContext tls;
  private final @Nullable ProxyOptions proxy;

  private VertxTransport(SslContext tls, @Nullable ProxyOptions proxy) {
    this.tls = tls;
    this.proxy = proxy;
  }

  /**
   * Returns a new pool of connections, which the caller closes.
   *
   * @param serverName the name to send in the handshake and to require of the certificate; empty for the URL's host
   */
  static StandardHttpClient<?, ?, ?> open(SSLContext tls, String serverName, @Nullable ProxyOptions proxy) {
    var builder = new VertxTransport(new ServerNameContext(tls, serverName), proxy).newBuilder();
    builder.tag(new RequestConfigBuilder().withRequestRetryBackoffLimit(0).build());
    return builder.connectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS).preferHttp11().build();
  }

  /** Returns an executor for the event loops of a client from {@link #open}. */
  static Executor eventLoop(StandardHttpClient<?, ?, ?> client) {
    Vertx vertx = ((HttpClientInternal) ((Vertx5HttpClient<?>) client).getHttpClient()).vertx();
    return task -> vertx.runOnContext(nothing -> task.run());
  }

  @Override
  protected void additionalConfig(WebClientOptions http, WebSocketClientOptions webSocket, PoolOptions pool) {
    var engine = new JdkSSLEngineOptions() {
      @Override
      public JdkSSLEngineOptions copy() {
        return this;
      }

      @Override
      public SslContextFactory sslContextFactory() {
        return () -> tls;
      }
    };
    for (ClientOptionsBase options : List.of(http, webSocket)) {
      options.setProxyOptions(proxy).setTcpKeepAlive(true).setSsl(true).setSslEngineOptions(engine);
    }
  }

  /** Creates engines that take the server name for their peer. SNI alone is not enough: the JDK also accepts the peer's host. */
  private static final class ServerNameContext extends SslContext {
    private final SSLContext context;
    private final String serverName;

    ServerNameContext(SSLContext context, String serverName) {
      this.context = context;
      this.serverName = serverName;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
      String name = (serverName.isEmpty() ? host : serverName).replaceFirst("\\.$", "");
      SSLEngine engine = context.createSSLEngine(name, port);
      engine.setUseClientMode(true);
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      if (NetUtil.createByteArrayFromIpAddressString(name) == null) {
        parameters.setServerNames(List.of(new SNIHostName(name)));
      }
      engine.setSSLParameters(parameters);
      return engine;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
      throw new UnsupportedOperationException("a server cannot be verified without its name");
    }

    @Override
    public boolean isClient() {
      return true;
    }

    @Override
    public List<String> cipherSuites() {
      return List.of(context.getDefaultSSLParameters().getCipherSuites());
    }

    @Override
    @SuppressWarnings("deprecation") // The abstract method returns a deprecated type.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
      return List::of;
    }

    @Override
    public SSLSessionContext sessionContext() {
      return context.getClientSessionContext();
    }
  }
}
