package io.sealift.client.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The first part of each URL's path. Anybody who knows it can read the served images, so it is
 * never logged. Immutable.
 */
public final class UrlSecret {
  /** The form of all secrets, also of those that users put into a file. */
  public static final Pattern FORM = Pattern.compile("[0-9a-f]{32,128}");

  private static final int RANDOM_BYTES = 16;
  private static final int MAX_FILE_BYTES = 256;

  private final String text;

  private UrlSecret(String text) {
    this.text = text;
  }

  /**
   * Reads the secret from a file. If there is none, creates it with 128 random bits, for its owner
   * only.
   */
  public static UrlSecret in(Path file) throws IOException {
    if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      byte[] random = new byte[RANDOM_BYTES];
      new SecureRandom().nextBytes(random);
      AtomicFile.createPrivate(file, HexFormat.of().formatHex(random) + "\n");
    }
    requireNotPlanted(file);
    boolean fits = Files.isRegularFile(file) && Files.size(file) <= MAX_FILE_BYTES;
    String text = fits ? Files.readString(file, ISO_8859_1).strip() : "";
    if (!FORM.matcher(text).matches()) {
      throw new IOException(
          "%s: must be a file with 32 to 128 random hexadecimal digits; name a new file to get them"
              .formatted(file));
    }
    if (Files.getPosixFilePermissions(file).stream()
        .anyMatch(right -> right.name().startsWith("OTHERS"))) {
      throw new IOException("%s: is open to all users; run: chmod 600 %s".formatted(file, file));
    }
    return new UrlSecret(text);
  }

  /**
   * Refuses another user's file or link below a directory such as /tmp, because that user would
   * know the secret. Root is trusted.
   */
  private static void requireNotPlanted(Path file) throws IOException {
    UserPrincipal owner = Files.getOwner(file, LinkOption.NOFOLLOW_LINKS);
    for (Path above = file.toAbsolutePath().getParent(); above != null; above = above.getParent()) {
      if (!owner.getName().equals("root")
          && Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_WRITE)
          && !Directories.isOwn(file, above)) {
        throw new IOException(
            "%s: belongs to %s, and all users can create files in %s; choose another file"
                .formatted(file, owner, above));
      }
    }
  }

  /** The start of all paths, with a slash at both ends. */
  String root() {
    return "/" + text + "/";
  }

  /**
   * Returns the rest of a path that starts with {@link #root}. Compares in constant time, so that
   * timing reveals nothing about the secret.
   */
  Optional<String> below(String path) {
    int length = Math.min(root().length(), path.length());
    return MessageDigest.isEqual(root().getBytes(UTF_8), path.substring(0, length).getBytes(UTF_8))
        ? Optional.of(path.substring(length))
        : Optional.empty();
  }
}
