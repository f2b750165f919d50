package io.berth.cluster.internal.access;

import io.fabric8.kubernetes.client.http.HttpRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The last check before a request leaves. As a tag of a client that {@link Connector} has built, it is asked after the waits for the rate
 * limit and for credentials, which may be long. Thread-safe.
 */
public final class SendGuard {
  private final Supplier<@Nullable String> refusal;
  private final BiConsumer<HttpRequest, Duration> onRateLimit;
  private final Set<CompletableFuture<Boolean>> waiting = ConcurrentHashMap.newKeySet();

  /**
   * Creates a guard.
   *
   * @param refusal returns why no request may leave now, or {@code null}
   * @param onRateLimit called with each request's wait for the rate limit
   */
  public SendGuard(Supplier<@Nullable String> refusal, BiConsumer<HttpRequest, Duration> onRateLimit) {
    this.refusal = refusal;
    this.onRateLimit = onRateLimit;
  }

  /** Returns why no request may leave now, or {@code null}. */
  public @Nullable String refusal() {
    return refusal.get();
  }

  /** Ends the waits for the rate limit. Call it once {@link #refusal} refuses for good. */
  public void cancelWaits() {
    waiting.forEach(wait -> wait.complete(true));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // the futures are meant to be compared by identity
  CompletableFuture<?> awaitRateLimit(HttpRequest request, Duration wait) {
    onRateLimit.accept(request, wait);
    if (wait.isZero()) {
      return CompletableFuture.completedFuture(true);
    }
    var over = new CompletableFuture<Boolean>();
    waiting.add(over);
    if (refusal() != null) {
      over.complete(true);
    }
    return over.completeOnTimeout(true, wait.toNanos(), TimeUnit.NANOSECONDS).thenRun(() -> waiting.remove(over));
  }

  /** The failure of a request that the guard has refused. */
  public static final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    Refused(String reason) {
      super(reason, null, false, false);
    }
  }
}
