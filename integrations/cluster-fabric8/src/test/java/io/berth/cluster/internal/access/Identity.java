package io.berth.cluster.internal.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;

/** A self-signed certificate and its key, as PEM. */
record Identity(String certificate, String key) {
  static final Identity LOOPBACK = of("127.0.0.1", "EC");
  static final Identity KUBERNETES = of("kubernetes", "EC");
  static final Identity ALICE = of("alice", "RSA"); // PKCS #1, as kubeadm writes it
  static final Identity BOB = of("bob", "EC");

  static Identity of(String name, String algorithm) {
    try {
      boolean rsa = algorithm.equals("RSA");
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(rsa ? 2048 : 256);
      KeyPair keys = generator.generateKeyPair();
      var subject = new X500Name("CN=" + name);
      Date end = Date.from(Instant.parse("2200-01-01T00:00:00Z"));
      var names = new GeneralNames(new GeneralName(name.startsWith("127") ? GeneralName.iPAddress : GeneralName.dNSName, name));
      var certificate = new JcaX509v3CertificateBuilder(subject, BigInteger.ONE, Date.from(Instant.EPOCH), end, subject, keys.getPublic())
          .addExtension(Extension.subjectAlternativeName, false, names)
          .build(new JcaContentSignerBuilder(rsa ? "SHA256withRSA" : "SHA256withECDSA").build(keys.getPrivate()));
      return new Identity(pem(certificate), pem(rsa ? keys.getPrivate() : sec1(keys)));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns the key in the format that k3s and the kubelet write. */
  private static PemObject sec1(KeyPair keys) throws IOException {
    BigInteger secret = ((java.security.interfaces.ECPrivateKey) keys.getPrivate()).getS();
    return new PemObject("EC PRIVATE KEY", new ECPrivateKey(256, secret, SECObjectIdentifiers.secp256r1).getEncoded());
  }

  private static String pem(Object object) throws IOException {
    var text = new StringWriter();
    try (var writer = new JcaPEMWriter(text)) {
      writer.writeObject(object);
    }
    return text.toString();
  }

  static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  PemKeyCertOptions options() {
    return new PemKeyCertOptions().setCertValue(Buffer.buffer(certificate)).setKeyValue(Buffer.buffer(key));
  }
}
