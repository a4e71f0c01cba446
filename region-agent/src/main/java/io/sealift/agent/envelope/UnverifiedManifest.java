package io.sealift.agent.envelope;

import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.WrappedKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * A well-formed manifest that is not authenticated yet. Use {@link #claims} only to find the
 * manifest's files, and {@link #head} to ask the key service for its data key. {@link #verify}
 * authenticates the manifest.
 */
public final class UnverifiedManifest {
  private static final byte[] LABEL = "sealift/1/manifest".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NO_SALT = new byte[0];

  /**
   * The fields that every Sealift release writes. They are enough to check the HMAC, so a reader
   * can tell a newer manifest from a damaged one.
   */
  public record StableFields(
      RegionId region,
      SnapshotId snapshotId,
      SealId sealId,
      SnapshotGeometry geometry,
      WrappedKey wrappedKey) {}

  /** Supplies the parsed manifest, or throws if parsing it needs a newer release. */
  interface ManifestSupplier {
    Manifest get() throws EnvelopeException;
  }

  private final StableFields head;
  private final ManifestSupplier claims;
  private final byte[] body;
  private final byte[] hmac;

  UnverifiedManifest(StableFields head, ManifestSupplier claims, byte[] body, byte[] hmac) {
    this.head = head;
    this.claims = claims;
    this.body = body;
    this.hmac = hmac;
  }

  public StableFields head() {
    return head;
  }

  /**
   * Whether the manifest has fields that this release does not know. Such fields may refer to
   * additional files of the snapshot.
   */
  public boolean hasUnknownFields() {
    return ManifestCodec.hasUnknownFields(body);
  }

  /**
   * The content of the manifest, not authenticated.
   *
   * @throws EnvelopeException with {@code NEEDS_UPGRADE} if it claims to need a newer release. A
   *     damaged manifest can look like a newer one; only {@link #verify} tells them apart
   */
  public Manifest claims() throws EnvelopeException {
    return claims.get();
  }

  /**
   * Returns the manifest after proving that it was written under this data key.
   *
   * @throws EnvelopeException with {@code SOURCE_CORRUPT} if the HMAC does not match, or {@code
   *     NEEDS_UPGRADE} if the manifest is authentic but needs a newer release
   */
  public Manifest verify(DataKey dataKey) throws EnvelopeException {
    if (!MessageDigest.isEqual(
        hmac(dataKey, new SealContext(head.sealId(), head.geometry()), body), hmac)) {
      throw new EnvelopeException(
          "cannot verify the manifest of snapshot %s: not written under this data key"
              .formatted(head.snapshotId()));
    }
    return claims();
  }

  /**
   * Computes the HMAC-SHA256 of a manifest, with a key derived from the data key and the context.
   */
  static byte[] hmac(DataKey dataKey, SealContext context, byte[] body) {
    ByteBuffer info = ByteBuffer.allocate(LABEL.length + SealContext.LENGTH).put(LABEL);
    context.encode(info);
    byte[] key = dataKey.derive(NO_SALT, info.array());
    HMac mac = new HMac(SHA256Digest.newInstance());
    mac.init(new KeyParameter(key));
    Arrays.fill(key, (byte) 0);
    mac.update(body, 0, body.length);
    byte[] value = new byte[mac.getMacSize()];
    mac.doFinal(value, 0);
    return value;
  }
}
