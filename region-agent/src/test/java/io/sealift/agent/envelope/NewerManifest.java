package io.sealift.agent.envelope;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Writes manifests as a later release could. */
public final class NewerManifest {
  private NewerManifest() {}

  /** Returns the file with a changed text, and the right HMAC. */
  public static String of(Manifest manifest, DataKey key, String from, String to) {
    String file = new String(ManifestCodec.encode(manifest, key), StandardCharsets.UTF_8);
    assertThat(file).contains(from);
    String body = file.substring(file.indexOf(':') + 1, file.lastIndexOf(',')).replace(from, to);
    byte[] hmac =
        UnverifiedManifest.hmac(key, manifest.context(), body.getBytes(StandardCharsets.UTF_8));
    return "{\"manifest\":" + body + ",\"hmac\":\"" + HexFormat.of().formatHex(hmac) + "\"}\n";
  }
}
