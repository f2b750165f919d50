package io.berth.cluster;

import java.math.BigInteger;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A watch's wait for all that was written before some instant. A list of one object gives the resource version of that instant. A watch of
 * a quiet kind never reaches it, so the watch is reopened briefly: if the server ends it without an event, none was outstanding.
 * A server that does not end it, such as a mock, is asked for a new list instead.
 */
final class CatchUp {
  static final Duration BRIEF_WATCH = Duration.ofSeconds(1);
  static final Duration LIST_AFTER = Duration.ofSeconds(6);
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  final CompletableFuture<Void> done = new CompletableFuture<>();
  private @Nullable String target;

  boolean hasTarget() {
    return target != null;
  }

  void setTarget(String version) {
    target = version;
  }

  boolean isReachedAt(String version) {
    return target != null && (version.equals(target) || isAhead(version, target));
  }

  /** Versions of one kind are decimal numbers that grow. Of any others, none is ahead. */
  static boolean isAhead(@Nullable String version, String other) {
    return version != null && NUMBER.matcher(version).matches() && NUMBER.matcher(other).matches()
        && new BigInteger(version).compareTo(new BigInteger(other)) > 0;
  }
}
