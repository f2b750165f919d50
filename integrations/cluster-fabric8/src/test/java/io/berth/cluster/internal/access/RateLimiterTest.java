package io.berth.cluster.internal.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RateLimiterTest {
  private long nanos;
  private final RateLimiter limiter = new RateLimiter(4, 2, () -> nanos);

  /** Returns the waits in milliseconds, and -1 for a refusal. */
  private List<Long> waits(String path, int requests) {
    return Stream.generate(() -> limiter.reserve(URI.create(path), Duration.ofMillis(500)))
        .limit(requests)
        .map(wait -> wait == null ? -1 : wait.toMillis())
        .toList();
  }

  @Test
  void aBurstIsFollowedByEvenlySpacedRequestsAndRefusalsTakeNoToken() {
    assertThat(waits("/api/v1/pods", 6)).containsExactly(0L, 0L, 250L, 500L, -1L, -1L);
    nanos += Duration.ofMillis(500).toNanos();
    assertThat(waits("/apis/apps/v1/replicasets", 1)).containsExactly(250L);
    nanos += Duration.ofHours(1).toNanos();
    assertThat(waits("/api/v1/pods", 3)).containsExactly(0L, 0L, 250L);
  }

  @Test
  void reviewsShareABucketThatDelaysNeitherBindingsNorEvents() {
    assertThat(waits("/apis/authentication.k8s.io/v1/tokenreviews", 3)).containsExactly(0L, 0L, 250L);
    assertThat(waits("/apis/authorization.k8s.io/v1/subjectaccessreviews", 2)).containsExactly(500L, -1L);
    assertThat(waits("/api/v1/namespaces/a/pods/b/binding", 2)).containsOnly(0L);
    assertThat(waits("/apis/events.k8s.io/v1/namespaces/a/events", 2)).containsOnly(0L);
  }

  @Test
  void eventsWatchesAndProbesDoNotDelayBindings() {
    assertThat(waits("/apis/events.k8s.io/v1/namespaces/a/events", 3)).containsExactly(0L, 0L, 250L);
    assertThat(waits("/api/v1/pods?resourceVersion=1&watch=true", 9)).containsOnly(0L);
    assertThat(waits("/livez", 9)).containsOnly(0L);
    assertThat(waits("/api/v1/namespaces/a/pods/b/binding", 2)).containsOnly(0L);
  }
}
