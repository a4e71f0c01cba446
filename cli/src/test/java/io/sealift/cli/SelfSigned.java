package io.sealift.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Certificates for fake agents. */
final class SelfSigned {
  static final char[] PASSWORD = "changeit".toCharArray();

  /** The certificates by name. To create one takes longer than most tests. */
  private static final Map<String, KeyStore> CERTIFICATES = new ConcurrentHashMap<>();

  private SelfSigned() {}

  static KeyStore certificate(String name) {
    return CERTIFICATES.computeIfAbsent(name, SelfSigned::create);
  }

  private static KeyStore create(String name) {
    Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
    try {
      Path file = Files.createTempDirectory("agent").resolve("agent.p12");
      new ProcessBuilder(
              keytool.toString(),
              "-genkeypair",
              "-alias",
              "agent",
              "-keyalg",
              "EC",
              "-dname",
              "CN=" + name,
              "-keystore",
              file.toString(),
              "-storetype",
              "PKCS12",
              "-storepass",
              new String(PASSWORD))
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
      KeyStore keys = KeyStore.getInstance("PKCS12");
      try (InputStream stream = Files.newInputStream(file)) {
        keys.load(stream, PASSWORD);
      }
      Files.delete(file);
      Files.delete(file.resolveSibling(""));
      return keys;
    } catch (IOException | GeneralSecurityException | InterruptedException e) {
      throw new IllegalStateException("cannot create a certificate", e);
    }
  }
}
