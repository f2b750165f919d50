package io.berth.framework.internal;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/** Finds the name that a user has probably misspelt. */
public final class NearNames {
  private NearNames() {}

  /** Returns the question for the first known name that is {@linkplain #isNear near}. */
  public static Optional<String> suggestion(String name, Collection<String> known) {
    return known.stream().filter(other -> isNear(name, other)).findFirst().map(other -> "did you mean " + other + "?");
  }

  /** Returns whether two names differ only in case and in at most two adjacent letters. */
  public static boolean isNear(String name, String other) {
    String a = name.toLowerCase(Locale.ROOT);
    String b = other.toLowerCase(Locale.ROOT);
    int shorter = Math.min(a.length(), b.length());
    int prefix = 0;
    while (prefix < shorter && a.charAt(prefix) == b.charAt(prefix)) {
      prefix++;
    }
    int suffix = 0;
    while (prefix + suffix < shorter && a.charAt(a.length() - 1 - suffix) == b.charAt(b.length() - 1 - suffix)) {
      suffix++;
    }
    return Math.max(a.length(), b.length()) - prefix - suffix <= 2;
  }
}
