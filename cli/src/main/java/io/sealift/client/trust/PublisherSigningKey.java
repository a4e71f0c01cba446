package io.sealift.client.trust;

import io.sealift.client.report.CommandFailure;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.publisher.PublisherSignature;
import io.sealift.protocol.publisher.PublisherStatement;
import io.sealift.protocol.publisher.SshPrivateKey;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.TemporaryFile;
import io.sealift.runtime.privilege.Subprocesses;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A publisher's SSH signing key. Sealift signs with an OpenSSH key that has no passphrase. For all
 * others it runs {@code ssh-keygen}, which prompts for the passphrase or uses {@code ssh-agent}.
 * Not thread-safe.
 */
public final class PublisherSigningKey {
  private static final Pattern KEYGEN_LISTING =
      Pattern.compile("(\\d+) (SHA256:\\S+) .*\\((\\S+)\\)");
  private static final int MIN_RSA_BITS = 2048;

  private final Path file;
  private final String keyText;
  private final Optional<SshPrivateKey> unencryptedKey;
  private final Map<String, String> environment;
  private String fingerprint = "";

  private PublisherSigningKey(Path file, String keyText, Map<String, String> environment) {
    this.file = file;
    this.keyText = keyText;
    this.unencryptedKey = SshPrivateKey.parse(SshKeyText.normalize(keyText));
    this.environment = environment;
  }

  /**
   * Checks that the file is a usable SSH key, so that a bad key fails before a long import. Asks
   * for no passphrase.
   *
   * @param file the private key, or the public one if {@code ssh-agent} holds the private key. It
   *     is read once, so it may be a pipe
   * @throws CommandFailure with {@code USAGE} for a missing, weak or unsupported key, or {@code
   *     REFUSED} if {@code ssh-keygen} is missing or fails
   */
  public static PublisherSigningKey open(Path file, Map<String, String> environment)
      throws IOException, InterruptedException, CommandFailure {
    if (!Files.exists(file) || Files.isDirectory(file)) {
      throw CommandFailure.usage(
          "--sign: %s: %s; name an SSH key, or create one with: ssh-keygen -t ed25519"
              .formatted(file, Directories.missingFileReason(file)));
    }
    String keyText =
        SshKeyText.read(file)
            .orElseThrow(
                () -> CommandFailure.usage("--sign: %s is too large for a key".formatted(file)));
    if (keyText.isBlank()) {
      throw CommandFailure.usage(
          "--sign: %s is empty; in CI, check that this job may read the secret".formatted(file));
    }
    PublisherSigningKey key = new PublisherSigningKey(file, keyText, environment);
    if (key.unencryptedKey.isPresent()) {
      key.fingerprint = key.unencryptedKey.get().fingerprint();
      return key;
    }
    Matcher listing =
        KEYGEN_LISTING.matcher(key.runKeygen(new byte[0], "-l", "-E", "sha256").strip());
    if (!listing.matches()) {
      throw CommandFailure.usage("--sign: %s must have exactly one SSH key".formatted(file));
    }
    boolean isUsable =
        listing.group(3).matches("ED25519|ECDSA")
            || (listing.group(3).equals("RSA")
                && Integer.parseInt(listing.group(1)) >= MIN_RSA_BITS);
    if (!isUsable) {
      throw CommandFailure.usage(
          "--sign: %s is an %s key of %s bits; use Ed25519, ECDSA, or RSA with at least %d bits"
              .formatted(file, listing.group(3), listing.group(1), MIN_RSA_BITS));
    }
    key.fingerprint = listing.group(2);
    return key;
  }

  /** Returns the key's SHA-256 fingerprint, as {@code ssh-keygen -l} prints it. */
  public String fingerprint() {
    return fingerprint;
  }

  /**
   * Signs a version's name, number, digest and boot facts. The caller must have computed the digest
   * from the publisher's own disks.
   *
   * @throws CommandFailure with {@code REFUSED} if {@code ssh-keygen} fails, or {@code FAILED} if
   *     its signature does not verify
   */
  public PublisherSignature sign(PublisherStatement statement)
      throws IOException, InterruptedException, CommandFailure {
    if (unencryptedKey.isPresent()) {
      return unencryptedKey
          .get()
          .sign(statement)
          .orElseThrow(() -> CommandFailure.failed("--sign: %s is damaged".formatted(file)));
    }
    String armored =
        runKeygen(
            PublisherSignature.message(statement),
            "-q",
            "-Y",
            "sign",
            "-n",
            PublisherSignature.NAMESPACE);
    return PublisherSignature.tryVerify(statement, armored)
        .orElseThrow(() ->
            CommandFailure.failed(
                "--sign: ssh-keygen has made no signature that Sealift can check"));
  }

  /**
   * Runs {@code ssh-keygen} on the key, and returns its output. All data fits into the pipe
   * buffers, so it cannot deadlock.
   */
  private String runKeygen(byte[] input, String... options)
      throws IOException, InterruptedException, CommandFailure {
    String normalized = SshKeyText.normalize(keyText);
    // Prefer the original, because ssh-keygen also looks for the other half of the key beside it.
    if (Files.isRegularFile(file)
        && (!SshKeyText.hasPrivateKey(normalized)
            || (normalized.equals(keyText)
                && AtomicFile.PRIVATE.containsAll(Files.getPosixFilePermissions(file))))) {
      try (SymlinkSafeFile key = SymlinkSafeFile.of(file)) {
        return run(key.path(), input, options);
      }
    }
    try (TemporaryFile copy = TemporaryFile.create(Path.of(System.getProperty("java.io.tmpdir")))) {
      Files.writeString(copy.path(), normalized);
      return run(copy.path(), input, options);
    }
  }

  private String run(Path key, byte[] input, String... options)
      throws IOException, InterruptedException, CommandFailure {
    List<String> command =
        new ArrayList<>(List.of("ssh-keygen", "-f", key.toAbsolutePath().toString()));
    command.addAll(List.of(options));
    ProcessBuilder program;
    try {
      // Hide secret environment variables, unless an SSH_ASKPASS program may need one for the
      // passphrase. Sealift's own secrets are always hidden.
      program =
          Subprocesses.builder(
              command,
              environment,
              name ->
                  !Subprocesses.isSecret(name)
                      || (environment.containsKey("SSH_ASKPASS") && !name.startsWith("SEALIFT_")));
    } catch (IOException e) {
      throw CommandFailure.refused(
          "--sign: needs ssh-keygen; install the package openssh-client", e);
    }
    Subprocesses.Result result = Subprocesses.run(program, input);
    if (result.exitCode() != 0) {
      throw failure(result.errors());
    }
    return result.text();
  }

  private CommandFailure failure(String errors) {
    String lastLine =
        errors
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .reduce((earlier, later) -> later)
            .orElse("ssh-keygen has failed");
    String reason;
    if (errors.contains("passphrase")) {
      reason =
          "the passphrase is wrong, or there is no terminal to ask for it; without one, add the key"
              + " to ssh-agent";
    } else if (errors.contains("No user exists")) {
      reason =
          "ssh-keygen needs a user entry for this uid; without one, use a key of 'ssh-keygen -t"
              + " ed25519' that has no passphrase";
    } else if (lastLine.matches(".* is not a (public )?key file.*")) {
      reason = "it is not an SSH key, or a part of it is missing";
    } else if (file.toString().endsWith(".pub") && !fingerprint.isEmpty()) {
      reason =
          "ssh-agent does not have its private key; add it with ssh-add, or name the private key";
    } else {
      reason = TextSanitizer.of(lastLine);
    }
    return CommandFailure.refused("--sign: cannot sign with %s: %s".formatted(file, reason));
  }
}
