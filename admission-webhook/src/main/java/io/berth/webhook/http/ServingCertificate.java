package io.berth.webhook.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;

/**
 * A TLS certificate chain and the private key that matches it. Immutable.
 *
 * @hidden not API
 */
public final class ServingCertificate {
  private final String certificatePem;
  private final String keyPem;
  private final X509Certificate leaf;
  private final KeyManagerFactory keyManagers;

  private ServingCertificate(String certificatePem, String keyPem, KeyManagerFactory keyManagers) throws GeneralSecurityException {
    var keys = (X509KeyManager) keyManagers.getKeyManagers()[0];
    this.certificatePem = certificatePem;
    this.keyPem = keyPem;
    this.keyManagers = keyManagers;
    String alias = Stream.of("RSA", "EC").map(type -> keys.chooseServerAlias(type, null, null)).filter(Objects::nonNull).findFirst()
        .orElseThrow(() -> new GeneralSecurityException("the key is neither an RSA nor an EC key"));
    this.leaf = keys.getCertificateChain(alias)[0];
    if (!matches(keys.getPrivateKey(alias), leaf)) {
      throw new GeneralSecurityException("the private key does not match the first certificate");
    }
  }

  /**
   * Reads a chain, server certificate first, and an unencrypted RSA or EC key (PKCS #8, PKCS #1 or SEC 1).
   *
   * @throws IllegalArgumentException if either cannot be read or they do not match
   */
  public static ServingCertificate fromPem(String certificatePem, String keyPem) {
    var pem = new PemKeyCertOptions().setCertValue(Buffer.buffer(certificatePem)).setKeyValue(Buffer.buffer(keyPem));
    try {
      return new ServingCertificate(certificatePem, keyPem, pem.getKeyManagerFactory(null)); // a Vertx is needed only to read files
    } catch (Exception e) { // as Vert.x declares it
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /**
   * Creates a self-signed certificate for the given DNS names and IP addresses, valid for a year.
   *
   * @throws IOException if a name is invalid, or the runtime's {@code keytool} cannot run or write a temporary file
   */
  public static ServingCertificate selfSigned(List<String> hosts) throws IOException {
    return Keytool.selfSigned(hosts);
  }

  /** Returns the chain in PEM. For a self-signed certificate this is also the CA bundle. */
  public String certificatePem() {
    return certificatePem;
  }

  /** Returns the private key in PEM. */
  public String keyPem() {
    return keyPem;
  }

  /** Returns the time at which the server certificate expires. */
  @SuppressWarnings("JavaUtilDate") // X509Certificate has no other accessor
  public Instant notAfter() {
    return leaf.getNotAfter().toInstant();
  }

  /** Returns a TLS context for clients that trusts this certificate and no other. */
  public SSLContext clientContext() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry("server", leaf);
      TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot create a TLS context on this Java runtime", e);
    }
  }

  KeyManagerFactory keyManagers() {
    return keyManagers;
  }

  private static boolean matches(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
    if (!key.getAlgorithm().equals(certificate.getPublicKey().getAlgorithm())) {
      return false;
    }
    Signature signature = Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
    signature.initSign(key);
    signature.update(certificate.getSignature());
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update(certificate.getSignature());
    return signature.verify(signed);
  }
}
