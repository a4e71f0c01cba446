package io.sealift.agent.envelope;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.SnapshotGeometry;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The cipher of one patch file. A patch reveals data of both versions, so its key needs both: the
 * newer one's data key, and a {@linkplain DiskHashes#secret secret} of the older one's content.
 *
 * <p>A patch that is made again may have other bytes, so each file has a new salt. The nonce is u32
 * 0 for the table or 1 for a patch window, and u64 for the window's first block. Safe for use by
 * many threads.
 */
public final class PatchCipher implements AutoCloseable {
  private static final byte[] LABEL = "sealift/1/patch".getBytes(StandardCharsets.US_ASCII);
  private static final int TABLE = 0;
  private static final int WINDOW = 1;

  private final SnapshotGeometry geometry;
  private final int segment;
  private final byte[] salt;
  private final AeadCipher cipher;

  /**
   * The secrets for deriving the keys of a patch's files.
   *
   * @param dataKey the data key of the version that the patch builds; the caller must close it
   * @param baseSecret a secret derived from the content of the version that the patch is applied to
   */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  public record KeyMaterial(DataKey dataKey, SealContext context, byte[] baseSecret) {
    /**
     * Generates a key for a new patch file. To avoid nonce reuse, the caller must seal each patch
     * window and the table at most once with this key.
     */
    public PatchCipher generate(int segment) {
      return new PatchCipher(this, segment, Salts.generate());
    }

    /**
     * Returns the cipher that decrypts an existing patch file. {@code head} is the start of that
     * file, which contains its salt.
     */
    public PatchCipher of(int segment, byte[] head) {
      return new PatchCipher(this, segment, Arrays.copyOf(head, SegmentFormat.SALT_LENGTH));
    }
  }

  private PatchCipher(KeyMaterial keyMaterial, int segment, byte[] salt) {
    this.geometry = keyMaterial.context().geometry();
    this.segment = segment;
    this.salt = salt;
    ByteBuffer info =
        ByteBuffer.allocate(
            LABEL.length + SealContext.LENGTH + Integer.BYTES + keyMaterial.baseSecret().length);
    keyMaterial.context().encode(info.put(LABEL));
    byte[] key =
        keyMaterial
            .dataKey()
            .derive(salt, info.putInt(segment).put(keyMaterial.baseSecret()).array());
    this.cipher = AeadEngine.best().create(key);
    Arrays.fill(key, (byte) 0);
  }

  /** Seals the table, and returns the start of the patch file: the salt and the sealed table. */
  public byte[] seal(PatchTable patchTable) {
    byte[] table = seal(TABLE, 0, patchTable.encode());
    return ByteBuffer.allocate(salt.length + table.length).put(salt).put(table).array();
  }

  public byte[] seal(PatchWindow window) {
    return seal(WINDOW, window.blocks().numbers()[0], window.bytes());
  }

  /**
   * Decrypts the table in the first {@link PatchTable#length} bytes of a patch file.
   *
   * @throws EnvelopeException if the table is malformed, was altered, or is for another delta base
   */
  public PatchTable openHead(byte[] head) throws EnvelopeException {
    return PatchTable.of(
        geometry, segment, open(TABLE, 0, Arrays.copyOfRange(head, salt.length, head.length)));
  }

  /**
   * Authenticates and decrypts one patch window.
   *
   * @throws EnvelopeException if the window was altered, or is for another delta base
   */
  public PatchWindow open(PatchTable.WindowLocation location, byte[] sealed)
      throws EnvelopeException {
    return new PatchWindow(location.blocks(), open(WINDOW, location.firstBlock(), sealed));
  }

  private synchronized byte[] seal(int kind, int block, byte[] plaintext) {
    byte[] sealed = new byte[plaintext.length + AeadCipher.TAG_LENGTH];
    begin(kind, block);
    cipher.seal(plaintext, 0, plaintext.length, sealed, 0);
    cipher.copyTag(sealed, plaintext.length);
    return sealed;
  }

  private synchronized byte[] open(int kind, int block, byte[] sealed) throws EnvelopeException {
    byte[] plaintext = new byte[sealed.length - AeadCipher.TAG_LENGTH];
    begin(kind, block);
    if (!cipher.open(
        sealed,
        0,
        plaintext.length,
        Arrays.copyOfRange(sealed, plaintext.length, sealed.length),
        plaintext,
        0)) {
      throw new EnvelopeException("the patch was altered, or is for another older version");
    }
    return plaintext;
  }

  private void begin(int kind, int block) {
    cipher.begin(
        ByteBuffer.allocate(AeadCipher.NONCE_LENGTH).putInt(kind).putLong(block).array(), LABEL);
  }

  @Override
  public synchronized void close() {
    cipher.close();
  }
}
