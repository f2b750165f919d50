package io.berth.objects.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Abbreviates the UIDs by which a large state refers to pods, since random UIDs do not compress. A short UID is the first 48 bits of the
 * UID's SHA-256 in Base64, which is a stored format. Among 150,000 pods, it matches a wrong one with a chance of one in two billion.
 * If it matches two pods, it stands for neither.
 */
public final class ShortUids {
  private static final int BYTES = 6;
  private static final int LENGTH = 8;

  private ShortUids() {}

  /** Returns the short UID. A text that is short already stays as it is, so an entry can be stored again. */
  public static String of(String uid) {
    if (uid.length() <= LENGTH) {
      return uid;
    }
    try {
      return Base64.getEncoder().encodeToString(Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(uid.getBytes(UTF_8)), BYTES));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /**
   * Returns a function that replaces the short form of each of these UIDs with the UID, and leaves other text as it is. The stream is
   * consumed only when the function meets a short UID.
   */
  public static UnaryOperator<String> expanding(Stream<String> uids) {
    return new Expansion(uids);
  }

  private static final class Expansion implements UnaryOperator<String> {
    private final Map<String, String> byShortUid = new HashMap<>();
    private Stream<String> unread;

    Expansion(Stream<String> uids) {
      unread = uids;
    }

    @Override
    public String apply(String stored) {
      if (stored.length() != LENGTH) {
        return stored;
      }
      unread.forEach(uid -> byShortUid.merge(of(uid), uid, (known, _) -> known.equals(uid) ? uid : of(uid)));
      unread = Stream.empty();
      return byShortUid.getOrDefault(stored, stored);
    }
  }
}
