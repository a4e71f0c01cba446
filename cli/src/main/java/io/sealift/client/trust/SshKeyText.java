package io.sealift.client.trust;

import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads SSH keys as the variables of CI systems deliver them. */
public final class SshKeyText {
  private static final int MAX_BYTES = 256 << 10;

  /** How {@code -----BEGIN} starts in base64. GitLab can mask a key only in that encoding. */
  private static final String ENCODED_BEGIN = "LS0tLS1CRUdJT";

  private static final Pattern ARMOR =
      Pattern.compile("(-----BEGIN [A-Z ]+-----)([^-]+)(-----END [A-Z ]+-----)");

  private SshKeyText() {}

  /** Whether the text has a part of a private key, or an OpenSSH key file in base64. */
  public static boolean hasPrivateKey(String text) {
    return text.contains("PRIVATE KEY-----") || text.contains(ENCODED_BEGIN + "iBPUEVOU1NI");
  }

  /** Reads a file or a pipe, without its byte order mark. Empty if it has more than 256 KiB. */
  static Optional<String> read(Path file) throws IOException {
    byte[] bytes = new byte[MAX_BYTES + 1];
    try (InputStream in = SymlinkSafeFile.newInputStream(file)) {
      // In some Java releases, the other bulk reads seek, which fails on a pipe.
      int length = in.readNBytes(bytes, 0, bytes.length);
      return length > MAX_BYTES
          ? Optional.empty()
          : Optional.of(new String(bytes, 0, length, StandardCharsets.UTF_8).replace("\uFEFF", ""));
    }
  }

  /** Decodes a key in base64, and restores line ends that were lost, escaped or converted. */
  static String normalize(String rawText) {
    String text = rawText.strip();
    if (text.startsWith(ENCODED_BEGIN)) {
      try {
        text = new String(Base64.getMimeDecoder().decode(text), StandardCharsets.UTF_8);
      } catch (IllegalArgumentException e) {
        return rawText; // ssh-keygen then reports that it is no key.
      }
    }
    Matcher armor = ARMOR.matcher(text.replaceAll("\\\\[rn]", "\n").strip());
    if (!armor.matches()) {
      return text.replace("\r", "").strip() + "\n";
    }
    String body = armor.group(2).strip().replaceAll("\\s+", "\n");
    return String.join("\n", armor.group(1), body, armor.group(3), "");
  }
}
