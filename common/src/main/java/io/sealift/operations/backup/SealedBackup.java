package io.sealift.operations.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.model.RegionId;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.security.cipher.PublicKeyCipher;
import io.sealift.security.recovery.BackupSigner;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.CharConversionException;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An encrypted backup file with a verified signature. Verifying needs no secret. Immutable.
 *
 * <pre>
 *   file = "SLBK" ‖ format (1 B) ‖ length of header (2 B) ‖ header ‖ content ‖ signature (64 B)
 * </pre>
 *
 * <p>The signature covers the SHA-256 of all bytes before it. The header is also the context of the
 * {@link PublicKeyCipher}, so an attacker cannot re-sign another machine's content.
 *
 * <p>This layout is the same in all formats. So a machine can verify and store the backups of newer
 * releases, and only {@link #open} refuses them.
 */
public final class SealedBackup {
  private static final byte[] MAGIC = {'S', 'L', 'B', 'K'};
  private static final String PURPOSE = "sealift/1/backup";
  private static final int SIGNATURE_LENGTH = 64;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * The unencrypted metadata of a backup, which can be read without the recovery key.
   *
   * @param region the region that owns the backed-up key ring; empty for the head office
   * @param series identifies the key ring or cluster that was backed up. The last backup of each
   *     series is kept
   * @param state a hash that is equal for two backups if nothing that matters has changed between
   *     them
   * @param at when the backup was made, by the clock of the machine that made it
   */
  public record Label(Optional<RegionId> region, String series, String state, Instant at) {
    public Label {
      if (!series.matches("[a-z0-9-]{1,64}") || !state.matches("[0-9a-f]{32}")) {
        throw new IllegalArgumentException("the label of the backup is malformed");
      }
    }
  }

  private record Header(Label label, String recoveryKey, String signer) {}

  /** Opens the backup's encrypted bytes. Each call returns a new stream from their start. */
  @FunctionalInterface
  private interface Source {
    InputStream open() throws IOException;
  }

  /** Writes the plain content of a backup. */
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream plaintext) throws IOException;
  }

  private final String name;
  private final Source source;
  private final long size;
  private final byte[] prefix;
  private final int format;
  private final byte[] headerJson;
  private final Header header;
  private final String id;

  private SealedBackup(String name, Source source, long size) throws IOException {
    this.name = name;
    this.source = source;
    this.size = size;
    try (DataInputStream input = new DataInputStream(new BufferedInputStream(source.open()))) {
      require(Arrays.equals(input.readNBytes(MAGIC.length), MAGIC));
      format = input.readUnsignedByte();
      headerJson = input.readNBytes(input.readUnsignedShort());
      @Nullable Header parsedHeader = StrictJson.lenient(Header.class).readValue(headerJson);
      if (parsedHeader == null) {
        throw damaged();
      }
      header = parsedHeader;
      byte[] context = context(format, headerJson);
      prefix = Arrays.copyOf(context, context.length + PublicKeyCipher.KEY_LENGTH);
      input.readFully(prefix, context.length, PublicKeyCipher.KEY_LENGTH);
      MessageDigest digest = Hashes.newSha256();
      digest.update(prefix);
      for (long remainingBytes = size - prefix.length - SIGNATURE_LENGTH;
          remainingBytes > 0;
          remainingBytes -= BUFFER_BYTES) {
        digest.update(input.readNBytes((int) Math.min(remainingBytes, BUFFER_BYTES)));
      }
      byte[] hash = digest.digest();
      String signature = Base64.getEncoder().encodeToString(input.readNBytes(SIGNATURE_LENGTH));
      require(header.recoveryKey().matches("[0-9a-f]{32}"));
      require(
          BackupSigner.verifies(
              header.signer(), PURPOSE, HexFormat.of().formatHex(hash), signature));
      id = Hashes.shortSha256Hex(hash);
    } catch (EOFException | JsonProcessingException | CharConversionException e) {
      throw damaged();
    }
  }

  /**
   * Reads a whole backup file, and verifies its signature.
   *
   * @throws IOException also if it is cut off or altered
   */
  public static SealedBackup read(Path file) throws IOException {
    return read(file.toString(), file);
  }

  /** Reads a backup file, and verifies its signature. Error messages call the file {@code name}. */
  public static SealedBackup read(String name, Path file) throws IOException {
    // If we are root now, regain root for each later read. A restore reads the file again after it
    // has switched to the service user, who might lack access.
    Source source =
        EffectiveUser.isRoot()
            ? () -> EffectiveUser.asRoot(() -> SymlinkSafeFile.newInputStream(file))
            : () -> Files.newInputStream(file);
    return new SealedBackup(name, source, Files.size(file));
  }

  /**
   * Verifies a backup in memory. The caller must not change the bytes afterwards.
   *
   * @throws IOException if the backup is cut off or altered
   */
  public static SealedBackup read(String name, byte[] bytes) throws IOException {
    return new SealedBackup(name, () -> new ByteArrayInputStream(bytes), bytes.length);
  }

  /**
   * Decodes a backup from base64, and verifies it.
   *
   * @throws IOException if the text is not base64, or the backup is cut off or altered
   */
  public static SealedBackup decode(String name, String base64) throws IOException {
    try {
      return read(name, Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new IOException(name + ": is not base64", e);
    }
  }

  /**
   * Writes a backup to {@code output}: {@code content}, encrypted to {@code key} and signed by
   * {@code signer}. Does not close the stream.
   */
  public static void write(
      OutputStream output, Label label, PublicRecoveryKey key, BackupSigner signer, Content content)
      throws IOException {
    byte[] context =
        context(
            DataFormat.CURRENT,
            StrictJson.bytes(new Header(label, key.fingerprint(), signer.publicKey())));
    DigestOutputStream digestOutput = new DigestOutputStream(output, Hashes.newSha256());
    digestOutput.write(context);
    try (OutputStream plaintext = key.encrypt(context, digestOutput)) {
      content.writeTo(plaintext);
    }
    String hash = HexFormat.of().formatHex(digestOutput.getMessageDigest().digest());
    output.write(Base64.getDecoder().decode(signer.sign(PURPOSE, hash)));
  }

  /** Encrypts and signs a small backup in memory, and returns the bytes of its file. */
  public static byte[] seal(Label label, PublicRecoveryKey key, BackupSigner signer, byte[] content)
      throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    write(output, label, key, signer, plaintext -> plaintext.write(content));
    return output.toByteArray();
  }

  private static byte[] context(int format, byte[] header) {
    return ByteBuffer.allocate(MAGIC.length + 1 + Short.BYTES + header.length)
        .put(MAGIC)
        .put((byte) format)
        .putShort((short) header.length)
        .put(header)
        .array();
  }

  /** A hash that identifies this backup, in 32 hexadecimal digits. */
  public String id() {
    return id;
  }

  /** The size of the encrypted file, in bytes. */
  public long size() {
    return size;
  }

  public Label label() {
    return header.label();
  }

  /**
   * The public key that has signed the file. Any key can sign a backup, so the caller must compare
   * it with the expected key.
   */
  public String signer() {
    return header.signer();
  }

  public boolean isFor(PublicRecoveryKey key) {
    return header.recoveryKey().equals(key.fingerprint());
  }

  /** Returns up to {@code length} bytes of the encrypted file. */
  public byte[] readRange(long offset, int length) throws IOException {
    try (InputStream input = source.open()) {
      input.skipNBytes(offset);
      return input.readNBytes(length);
    }
  }

  /** Writes the encrypted file. */
  public void copyTo(OutputStream target) throws IOException {
    try (InputStream input = source.open()) {
      input.transferTo(target);
    }
  }

  /**
   * Returns the plain content.
   *
   * @param expectedSigner the public key of the only machine that may have made this backup
   * @throws IOException if the backup cannot be read, was encrypted for another recovery key, was
   *     signed by another machine, or needs a newer Sealift release
   */
  public InputStream open(RecoveryKey key, String expectedSigner) throws IOException {
    if (!isFor(key.publicHalf())) {
      throw new IOException(
          "%s: needs the recovery key with the fingerprint %s, and this one has %s"
              .formatted(name, header.recoveryKey(), key.publicHalf().fingerprint()));
    }
    if (!signer().equals(expectedSigner)) {
      throw new IOException(
          name + ": is forged, because another machine has signed it; use another backup");
    }
    DataFormat.require("the backup " + name, format, headerJson);
    InputStream input = new BufferedInputStream(source.open());
    try {
      // Detect a file that was swapped after its signature was checked. Comparing the first bytes
      // is enough, because they determine the decryption key.
      input.mark(prefix.length);
      require(Arrays.equals(input.readNBytes(prefix.length), prefix));
      input.reset();
      byte[] context = input.readNBytes(prefix.length - PublicKeyCipher.KEY_LENGTH);
      return PublicKeyCipher.decrypt(key.decryptionSecret(), context, input);
    } catch (IOException e) {
      input.close();
      throw e;
    }
  }

  /**
   * Decrypts a small backup into memory.
   *
   * @param expectedSigner the public key that must have signed the backup
   */
  public byte[] content(RecoveryKey key, String expectedSigner) throws IOException {
    try (InputStream plaintext = open(key, expectedSigner)) {
      return plaintext.readAllBytes();
    }
  }

  private void require(boolean condition) throws IOException {
    if (!condition) {
      throw damaged();
    }
  }

  private IOException damaged() {
    return new IOException(name + ": is incomplete or damaged; use another backup");
  }
}
