package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;

/** Builds a client's TLS context from PEM text. */
final class Tls {
  private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

  private Tls() {}

  /**
   * Returns a context that presents the certificate of the credentials, if they have one.
   *
   * @param authorities the only certificates to trust; empty for the JVM's
   * @param insecure whether to accept any server
   */
  static SSLContext context(String authorities, boolean insecure, Credentials credentials) throws AccessException {
    KeyManager[] identity = credentials.certificate().isEmpty() ? new KeyManager[0] : identity(credentials);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity, (insecure ? InsecureTrustManagerFactory.INSTANCE : trust(authorities)).getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new AccessException("certificate-authority cannot be used: " + AccessException.reason(e) + "; it must hold PEM certificates");
    }
  }

  private static TrustManagerFactory trust(String authorities) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    Matcher block = CERTIFICATE.matcher(authorities);
    while (block.find()) {
      var pem = new ByteArrayInputStream(block.group().getBytes(UTF_8));
      store.setCertificateEntry("ca-" + store.size(), CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    if (store.size() == 0 && !authorities.isEmpty()) {
      throw new GeneralSecurityException("no certificate found");
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities.isEmpty() ? null : store);
    return factory;
  }

  private static KeyManager[] identity(Credentials credentials) throws AccessException {
    var pem = new PemKeyCertOptions().setCertValue(Buffer.buffer(credentials.certificate())).setKeyValue(Buffer.buffer(credentials.key()));
    try {
      var keys = (X509KeyManager) pem.getKeyManagerFactory(null).getKeyManagers()[0]; // A Vertx is only needed to read files.
      String alias = keys.chooseClientAlias(new String[] {"RSA", "EC"}, null, null);
      requirePair(keys.getPrivateKey(alias), keys.getCertificateChain(alias)[0]);
      return new KeyManager[] {keys};
    } catch (Exception e) { // Vert.x declares nothing narrower.
      throw new AccessException("client-certificate and client-key cannot be used: " + AccessException.reason(e)
          + "; they must be PEM, with an unencrypted RSA or ECDSA key");
    }
  }

  /** Detects two files of which only one has been rotated so far. */
  private static void requirePair(PrivateKey key, Certificate certificate) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the key does not belong to the certificate");
    }
  }
}
