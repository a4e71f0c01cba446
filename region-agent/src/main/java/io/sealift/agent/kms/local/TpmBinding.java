package io.sealift.agent.kms.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The agent's side of binding its password file to the TPM. Only root can use the TPM, so the
 * service {@code sealift-tpm} does the work, and its script {@code deploy/dist/tpm} describes the
 * files. A bound password file is a link to a file in memory.
 */
record TpmBinding(Path passwordFile) {
  static final String LOCKED =
      "its password is bound to a TPM that has not unlocked it: the TPM was cleared or disabled, or"
          + " the disk is in another machine ('systemctl start sealift-tpm' tries again). The"
          + " backup has the password, and the images stay. For a remote site, run 'sealift region"
          + " add REGION --recovery-key FILE' at the head office, and its join line at the site."
          + " For the head office, run 'sealift restore BACKUP --recovery-key FILE'";

  boolean isBound() {
    return Files.isSymbolicLink(passwordFile) && Files.exists(sibling(".tpm"));
  }

  boolean isLocked() {
    return isBound() && !Files.exists(passwordFile);
  }

  /**
   * Identifies the plain password file, if the service waits for its backup. The service creates
   * the receipt's file only on a machine with a TPM.
   */
  Optional<String> waitingFile() throws IOException {
    if (!Files.exists(receipt()) || !Files.isRegularFile(passwordFile, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    String identity =
        Long.toUnsignedString((Long) Files.getAttribute(passwordFile, "unix:ino"))
            + " "
            + Files.getLastModifiedTime(passwordFile).toInstant().getEpochSecond();
    return identity.equals(Files.readString(receipt(), StandardCharsets.ISO_8859_1))
        ? Optional.empty()
        : Optional.of(identity);
  }

  /** Lets the service bind the {@linkplain #waitingFile file}, and erase it. */
  void allow(String identity) throws IOException {
    Files.writeString(receipt(), identity);
  }

  private Path receipt() {
    return sibling(".backed-up");
  }

  private Path sibling(String suffix) {
    return passwordFile.resolveSibling(passwordFile.getFileName() + suffix);
  }
}
