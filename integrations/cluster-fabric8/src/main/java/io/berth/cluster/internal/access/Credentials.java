package io.berth.cluster.internal.access;

import java.time.Instant;

/**
 * A user's proof of identity. Absent parts are empty.
 *
 * @param authorization the value of the HTTP header
 * @param certificate the client certificate chain, as PEM
 * @param key its private key, as PEM
 * @param expiry when the credentials must be loaded again
 */
record Credentials(String authorization, String certificate, String key, Instant expiry) {
  static final Credentials NONE = new Credentials("", "", "", Instant.MAX);

  /** Returns the header value for a token; empty for none. */
  static String bearer(String token) throws AccessException {
    if (token.strip().chars().anyMatch(Character::isISOControl)) {
      throw new AccessException("the token contains a line break or another control character; it must be one line");
    }
    return token.isBlank() ? "" : "Bearer " + token.strip();
  }

  boolean hasSameCertificate(Credentials other) {
    return certificate.equals(other.certificate) && key.equals(other.key);
  }

  @Override
  public String toString() {
    return "credentials valid until " + expiry;
  }
}
