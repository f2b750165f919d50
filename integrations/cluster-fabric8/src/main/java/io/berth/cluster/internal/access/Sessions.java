package io.berth.cluster.internal.access;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fabric8.kubernetes.api.model.Cluster;
import io.fabric8.kubernetes.client.http.StandardHttpClient;
import io.vertx.core.net.ProxyOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache of the current credentials and of the connections that were opened with them. Thread-safe; only the constructor blocks.
 *
 * <pre>
 * valid --(request after the expiry, or after a 401)--> renewing --(loaded)--> valid
 *                                                       renewing --(failed)--> valid with the old credentials, for ten seconds
 * </pre>
 *
 * One renewal runs at a time, on a thread of its own, and requests are queued behind it.
 */
final class Sessions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Sessions.class);
  private static final Duration MIN_LIFETIME = Duration.ofSeconds(1);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

  /** Gives requests on replaced connections time to finish. Watches are then cut, and reconnect with the new certificate. */
  private static final Executor AFTER_DRAINING = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  /** Everything that one request is sent with. */
  record Session(Credentials credentials, String authorities, StandardHttpClient<?, ?, ?> transport) {}

  private final Target target;
  private final CredentialSource source;
  private final @Nullable ProxyOptions proxy;
  private final InstantSource clock;

  // All guarded by this.
  private Session session;
  private @Nullable CompletableFuture<Session> renewal;
  private Instant loadedAt;
  private Duration minLifetime = MIN_LIFETIME;
  private boolean rejected;
  private boolean closed;

  Sessions(Target target, CredentialSource source, @Nullable ProxyOptions proxy, InstantSource clock) throws AccessException {
    this.target = target;
    this.source = source;
    this.proxy = proxy;
    this.clock = clock;
    this.session = open(source.load(clock.instant()), target.readAuthorities());
    this.loadedAt = clock.instant();
  }

  /** Returns the session for a request. Never completes exceptionally. */
  synchronized CompletableFuture<Session> current() {
    if (renewal != null) {
      return renewal;
    }
    Instant now = clock.instant();
    Duration age = Duration.between(loadedAt, now).abs(); // The clock may have been set back.
    boolean expired = rejected || !now.isBefore(session.credentials.expiry());
    if (closed || age.compareTo(expired ? minLifetime : CredentialSource.FILE_LIFETIME) < 0) {
      return completedFuture(session);
    }
    var next = new CompletableFuture<Session>();
    Session old = session;
    Tasks.start("berth-credentials", () -> next.complete(install(renew(old, expired))));
    renewal = next;
    return next;
  }

  /** Returns a session at once: during a renewal, the one that is being replaced. */
  synchronized Session currentOrPrevious() {
    return current().getNow(session);
  }

  /** Records that the server answered 401 to a request of this session. */
  synchronized void reject(Session used) {
    rejected |= used.equals(session);
  }

  private @Nullable Session renew(Session old, boolean expired) {
    try {
      Credentials credentials = expired ? source.load(clock.instant()) : old.credentials;
      String authorities = target.readAuthorities();
      boolean sameTls = credentials.hasSameCertificate(old.credentials) && authorities.equals(old.authorities);
      return sameTls ? new Session(credentials, authorities, old.transport) : open(credentials, authorities);
    } catch (AccessException | RuntimeException e) {
      LOG.warn("cannot renew the credentials, so the previous ones stay in use: {}", AccessException.reason(e));
      return null;
    }
  }

  private Session open(Credentials credentials, String authorities) throws AccessException {
    Cluster cluster = target.cluster();
    SSLContext tls = Tls.context(authorities, Boolean.TRUE.equals(cluster.getInsecureSkipTlsVerify()), credentials);
    return new Session(credentials, authorities, VertxTransport.open(tls, requireNonNullElse(cluster.getTlsServerName(), ""), proxy));
  }

  @SuppressWarnings("ReferenceEquality") // a renewed session may share the transport
  private synchronized Session install(@Nullable Session renewed) {
    renewal = null;
    loadedAt = clock.instant();
    minLifetime = renewed == null ? AFTER_FAILURE : MIN_LIFETIME;
    if (renewed != null) {
      if (renewed.transport != session.transport) {
        AFTER_DRAINING.execute(session.transport::close);
      }
      session = renewed;
      rejected = false;
    }
    if (closed) {
      session.transport.close();
    }
    return session;
  }

  @Override
  public synchronized void close() {
    closed = true;
    session.transport.close();
  }
}
