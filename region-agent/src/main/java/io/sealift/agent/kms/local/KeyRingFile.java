package io.sealift.agent.kms.local;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.sealift.cipher.PasswordSeal;
import io.sealift.file.AtomicFile;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file of a key ring: JSON, encrypted by a {@link PasswordSeal}. The first of the directory's
 * passwords seals the file. The file may still be under one of the others. For one thread at a
 * time.
 */
final class KeyRingFile {
  static final int MAX_KEYS = 10_000;

  private static final int MAX_LENGTH = 128 << 20;
  private static final JsonMapper JSON = StrictJson.mapper();

  private final Path file;
  private final SecureRandom random;
  private List<String> passwords;
  private @Nullable PasswordSeal newest;

  KeyRingFile(Path file, List<String> passwords, SecureRandom random) {
    this.file = file;
    this.passwords = List.copyOf(passwords);
    this.random = random;
  }

  /** Uses these passwords from now on. The first one seals the next file. */
  void use(List<String> others) {
    passwords = List.copyOf(others);
  }

  /** Whether the file, when it was last read, was sealed under another password than the first. */
  boolean isUnderOldPassword() {
    return newest != null && !newest.isUnder(passwords.get(0));
  }

  KeyRing load() throws IOException, GeneralSecurityException {
    if (Files.size(file) > MAX_LENGTH) {
      throw new IOException("key ring is too long");
    }
    return parse(Files.readAllBytes(file));
  }

  /** Opens the content of a key ring's file. */
  KeyRing parse(byte[] sealed) throws IOException, GeneralSecurityException {
    byte[] plain = open(sealed);
    try {
      return JSON.readValue(plain, KeyRing.class);
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  private byte[] open(byte[] sealed) throws GeneralSecurityException {
    Optional<byte[]> opened =
        newest != null && passwords.stream().anyMatch(newest::isUnder)
            ? newest.open(sealed)
            : Optional.empty();
    for (int i = 0; i < passwords.size() && opened.isEmpty(); i++) {
      Optional<PasswordSeal> seal = PasswordSeal.of(passwords.get(i), sealed);
      opened = seal.flatMap(one -> one.open(sealed));
      if (opened.isPresent()) {
        newest = seal.orElseThrow();
      }
    }
    return opened.orElseThrow(() -> new GeneralSecurityException("no password opens it"));
  }

  /** Replaces the file. The caller must hold the directory's lock. */
  void save(KeyRing ring) throws IOException {
    if (ring.keys().size() > MAX_KEYS) {
      throw new IOException("key ring is full: %d keys".formatted(MAX_KEYS));
    }
    PasswordSeal seal = newest;
    if (seal == null || isUnderOldPassword()) {
      seal = PasswordSeal.draw(passwords.get(0), random);
    }
    byte[] plain = JSON.writeValueAsBytes(ring);
    AtomicFile.writePrivate(file, seal.seal(plain, random));
    Arrays.fill(plain, (byte) 0);
    newest = seal;
  }
}
