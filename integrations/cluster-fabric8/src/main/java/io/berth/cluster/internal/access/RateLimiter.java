package io.berth.cluster.internal.access;

import static java.util.Objects.requireNonNullElse;

import java.net.URI;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Token buckets for {@code clientConnection.qps} and {@code burst}. As in kube-scheduler, events have a bucket of their own, and so have
 * the reviews of tokens and access. Watches are not limited; nor are health probes, or Leases, which a leader must renew in time.
 * Thread-safe, and never blocks.
 */
final class RateLimiter {
  private static final Pattern RESOURCE = Pattern.compile("/apis?/");
  private static final Pattern WATCH = Pattern.compile("(^|&)watch=(true|1)(&|$)");
  private static final Pattern REVIEW = Pattern.compile("/apis/(authentication|authorization)\\.k8s\\.io/");
  private static final double NANOS_PER_SECOND = 1e9;

  private final double qps;
  private final int burst;
  private final LongSupplier nanoTime;
  private final Bucket requests;
  private final Bucket events;
  private final Bucket reviews;

  /** Creates a limiter with full buckets; a {@code qps} of 0 means no limit. */
  RateLimiter(double qps, int burst, LongSupplier nanoTime) {
    this.qps = qps;
    this.burst = burst;
    this.nanoTime = nanoTime;
    this.requests = new Bucket();
    this.events = new Bucket();
    this.reviews = new Bucket();
  }

  /** Takes a token and returns how long to wait for it. Takes none and returns {@code null} if that is longer than {@code maxWait}. */
  @Nullable Duration reserve(URI request, Duration maxWait) {
    if (qps == 0 || !isResource(request) || request.getPath().contains("/apis/coordination.k8s.io/")
        || WATCH.matcher(requireNonNullElse(request.getRawQuery(), "")).find()) {
      return Duration.ZERO;
    }
    if (REVIEW.matcher(request.getPath()).find()) {
      return reviews.take(maxWait);
    }
    return (request.getPath().contains("/apis/events.k8s.io/") ? events : requests).take(maxWait);
  }

  static boolean isResource(URI request) {
    return RESOURCE.matcher(request.getPath()).find();
  }

  private final class Bucket {
    private double tokens = burst;
    private long filledAt = nanoTime.getAsLong();

    synchronized @Nullable Duration take(Duration maxWait) {
      long now = nanoTime.getAsLong();
      tokens = Math.min(burst, tokens + (now - filledAt) * qps / NANOS_PER_SECOND);
      filledAt = now;
      Duration wait = Duration.ofNanos(Math.round(Math.max(0, 1 - tokens) / qps * NANOS_PER_SECOND));
      if (wait.compareTo(maxWait) > 0) {
        return null;
      }
      tokens--;
      return wait;
    }
  }
}
