package io.sealift.system.process;

import java.util.ArrayList;
import java.util.List;

/** How the tests start Java programs that live for seconds: as the build starts the tests. */
public final class QuickStart {
  private static final String CIPHERS = "jdk.tls.client.cipherSuites";

  private QuickStart() {}

  /**
   * The second compiler's work does not pay in so short a time. Without it nothing uses the
   * processor's AES, so the build chooses another cipher for its tests, which is handed down.
   */
  public static List<String> options() {
    List<String> options = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
    // Otherwise the loading of classes causes several full collections.
    options.add("-XX:MetaspaceSize=128m");
    String ciphers = System.getProperty(CIPHERS);
    if (ciphers != null) {
      options.add("-D" + CIPHERS + "=" + ciphers);
    }
    return options;
  }
}
