package io.sealift.security.cipher;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContext;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;

/**
 * Encrypts a stream of any length to a public key. Anybody can do that, so the result does not
 * prove who made it. Each stream is confined to one thread.
 *
 * <pre>
 *   stream = encapsulation (32 B) ‖ frame …
 *   frame  = length of sealed (4 B) ‖ sealed
 *   sealed = the next HPKE message: 64 KiB, or less in the last frame, and a tag (16 B)
 * </pre>
 */
public final class PublicKeyCipher {
  /**
   * The length in bytes of an X25519 key, and of the HPKE encapsulated key that starts each stream.
   */
  public static final int KEY_LENGTH = 32;

  private static final int FRAME_DATA_LENGTH = 64 << 10;
  private static final int TAG_LENGTH = 16;
  private static final byte[] NO_BYTES = {};

  private PublicKeyCipher() {}

  /** The only HPKE suite in use (RFC 9180, base mode): X25519, HKDF-SHA256 and AES-256-GCM. */
  public static HPKE suite() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM256);
  }

  /** Derives the public key from a secret of 32 random bytes. */
  public static byte[] publicKey(byte[] secret) {
    HPKE hpke = suite();
    return hpke.serializePublicKey(hpke.deriveKeyPair(secret).getPublic());
  }

  /**
   * Returns a stream that encrypts into {@code target}. Closing the stream writes the final chunk,
   * but leaves {@code target} open.
   *
   * @param context bytes to which the ciphertext is bound; decryption needs the same bytes
   * @throws IOException also if the public key is not a usable X25519 key
   */
  public static OutputStream encrypt(byte[] publicKey, byte[] context, OutputStream target)
      throws IOException {
    HPKE hpke = suite();
    try {
      HPKEContextWithEncapsulation sender =
          hpke.setupBaseS(hpke.deserializePublicKey(publicKey), context);
      target.write(sender.getEncapsulation());
      return new Encrypting(sender, new DataOutputStream(target));
    } catch (IllegalStateException e) {
      throw new IOException("the public key is not a usable X25519 key", e);
    }
  }

  /**
   * Returns a stream that decrypts {@code source}. Reading throws {@link IOException} if a chunk is
   * altered, missing, or encrypted for another key. The stream never reads past the final chunk,
   * and closing it closes {@code source}.
   */
  public static InputStream decrypt(byte[] secret, byte[] context, InputStream source)
      throws IOException {
    HPKE hpke = suite();
    try {
      return new Decrypting(
          hpke.setupBaseR(source.readNBytes(KEY_LENGTH), hpke.deriveKeyPair(secret), context),
          source);
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw damagedException();
    }
  }

  private static IOException damagedException() {
    return new IOException("the encrypted data is incomplete or damaged");
  }

  private static final class Encrypting extends OutputStream {
    private final HPKEContext sender;
    private final DataOutputStream target;
    private final ByteBuffer buffer = ByteBuffer.allocate(FRAME_DATA_LENGTH);
    private boolean ended;

    Encrypting(HPKEContext sender, DataOutputStream target) {
      this.sender = sender;
      this.target = target;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      int written = 0;
      while (written < length) {
        int count = Math.min(length - written, buffer.remaining());
        buffer.put(bytes, offset + written, count);
        written += count;
        if (!buffer.hasRemaining()) {
          nextFrame();
        }
      }
    }

    private void nextFrame() throws IOException {
      byte[] plaintext = new byte[buffer.position()];
      buffer.flip().get(plaintext).clear();
      try {
        byte[] sealed = sender.seal(NO_BYTES, plaintext);
        target.writeInt(sealed.length);
        target.write(sealed);
      } catch (InvalidCipherTextException e) {
        throw new IllegalStateException("cannot encrypt: the cipher checked a tag", e);
      }
    }

    @Override
    public void close() throws IOException {
      if (!ended) {
        ended = true;
        nextFrame();
      }
    }
  }

  private static final class Decrypting extends InputStream {
    private final HPKEContext receiver;
    private final InputStream source;
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private boolean ended;

    Decrypting(HPKEContext receiver, InputStream source) {
      this.receiver = receiver;
      this.source = source;
    }

    @Override
    public int read() throws IOException {
      byte[] singleByte = new byte[1];
      return read(singleByte, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(singleByte[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (!buffer.hasRemaining() && !ended) {
        nextFrame();
      }
      int count = Math.min(length, buffer.remaining());
      buffer.get(bytes, offset, count);
      return count == 0 && length > 0 ? -1 : count;
    }

    private void nextFrame() throws IOException {
      try {
        int length = new DataInputStream(source).readInt();
        if (length < TAG_LENGTH || length > FRAME_DATA_LENGTH + TAG_LENGTH) {
          throw damagedException();
        }
        byte[] sealed = new byte[length];
        new DataInputStream(source).readFully(sealed);
        buffer = ByteBuffer.wrap(receiver.open(NO_BYTES, sealed));
        ended = buffer.remaining() < FRAME_DATA_LENGTH;
      } catch (InvalidCipherTextException | EOFException e) {
        throw damagedException();
      }
    }

    @Override
    public void close() throws IOException {
      source.close();
    }
  }
}
