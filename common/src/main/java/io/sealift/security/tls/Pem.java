package io.sealift.security.tls;

import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * Reads and writes certificates and keys in PEM, as OpenSSL, Kafka and Vert.x use them. Error
 * messages name the file, but never quote its content.
 */
public final class Pem {
  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\\s]+-----END CERTIFICATE-----\\s*");
  private static final Base64.Encoder BASE64_ENCODER =
      Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));
  private static final long MAX_BYTES = 256 << 10;

  private Pem() {}

  /** Returns the certificates as text, one after the other. */
  public static String of(Collection<X509Certificate> certificates) {
    StringBuilder text = new StringBuilder();
    certificates.forEach(
        certificate -> text.append(formatBlock("CERTIFICATE", toDer(List.of(certificate)))));
    return text.toString();
  }

  /** Returns the bytes of the certificates, one after the other. */
  public static byte[] toDer(List<X509Certificate> certificates) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      for (X509Certificate certificate : certificates) {
        bytes.writeBytes(certificate.getEncoded());
      }
    } catch (CertificateException e) {
      throw new IllegalStateException("cannot encode a certificate", e);
    }
    return bytes.toByteArray();
  }

  /**
   * Returns the key as text, in PKCS#8 and not encrypted. So the file's permissions must protect
   * it.
   */
  public static String of(PrivateKey key) {
    return formatBlock("PRIVATE KEY", key.getEncoded());
  }

  private static String formatBlock(String kind, byte[] content) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(kind, BASE64_ENCODER.encodeToString(content), kind);
  }

  /**
   * Reads a file's certificates. The first is the leaf certificate of a chain, or the newest
   * authority in a CA file. The file may also contain a key.
   *
   * @throws IOException if the file cannot be read, or contains no certificate
   */
  public static List<X509Certificate> certificates(Path file) throws IOException {
    return certificates(file.toString(), new String(read(file), StandardCharsets.US_ASCII));
  }

  /**
   * Reads the certificates in a text.
   *
   * @param source names the text in messages
   * @throws IOException if the text has no certificate, or a malformed one
   */
  public static List<X509Certificate> certificates(String source, String text) throws IOException {
    List<X509Certificate> certificates = fromDer(source, extractCertificateBlocks(text));
    if (certificates.isEmpty()) {
      throw new IOException("%s: has no certificate".formatted(source));
    }
    return certificates;
  }

  /**
   * Parses certificates from the output of {@link #toDer} or from PEM blocks. The result may be
   * empty.
   *
   * @throws IOException if the bytes are not X.509 certificates
   */
  public static List<X509Certificate> fromDer(String source, byte[] bytes) throws IOException {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      List<X509Certificate> certificates = new ArrayList<>();
      for (Certificate certificate :
          factory.generateCertificates(new ByteArrayInputStream(bytes))) {
        certificates.add((X509Certificate) certificate);
      }

      return List.copyOf(certificates);
    } catch (CertificateException e) {
      throw new IOException("%s: is not a PEM file of certificates".formatted(source), e);
    }
  }

  private static byte[] extractCertificateBlocks(String text) {
    Matcher matcher = CERTIFICATE.matcher(text);
    StringBuilder blocks = new StringBuilder();
    while (matcher.find()) {
      blocks.append(matcher.group());
    }
    return blocks.toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Reads a file's private key, which must not be encrypted.
   *
   * @throws IOException if the file cannot be read, or contains no such key
   */
  public static PrivateKey privateKey(Path file) throws IOException {
    Matcher matcher = KEY.matcher(new String(read(file), StandardCharsets.US_ASCII));
    Optional<PrivateKey> key =
        matcher.find() ? KeyParser.parse(matcher.group(1), matcher.group(2)) : Optional.empty();
    return key.orElseThrow(
        () -> new IOException("%s: has no unencrypted private key".formatted(file)));
  }

  /** A separate class, because short commands read certificates without having bcpkix. */
  private static final class KeyParser {
    /** Reads PKCS#8, and OpenSSL's older formats, which programs such as acme.sh and lego write. */
    static Optional<PrivateKey> parse(String kind, String base64) {
      try {
        String block = formatBlock(kind + "PRIVATE KEY", Base64.getMimeDecoder().decode(base64));
        Object key = new PEMParser(new StringReader(block)).readObject();
        return Optional.of(
            new JcaPEMKeyConverter()
                .getPrivateKey(
                    key instanceof PEMKeyPair pair
                        ? pair.getPrivateKeyInfo()
                        : (PrivateKeyInfo) key));
      } catch (IOException | IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }

  private static byte[] read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(file + ": " + Directories.missingFileReason(file));
    }
    if (!Files.isReadable(file)) {
      throw new IOException(
          "%s: the user %s may not read it".formatted(file, EffectiveUser.name()));
    }
    if (Files.size(file) > MAX_BYTES) {
      throw new IOException("%s: is larger than 256 KiB".formatted(file));
    }
    return SymlinkSafeFile.readAllBytes(file);
  }
}
