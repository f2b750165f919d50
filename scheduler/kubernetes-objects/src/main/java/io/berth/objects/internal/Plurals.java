package io.berth.objects.internal;

/** Numbers with their nouns, for messages. */
public final class Plurals {
  private Plurals() {}

  /** Returns text such as {@code 1 pod} or {@code 2 pods}, for a noun with a regular plural. */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }
}
