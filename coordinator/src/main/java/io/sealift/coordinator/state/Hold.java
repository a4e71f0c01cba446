package io.sealift.coordinator.state;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.UntrustedText;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Protects an image from deletion while a VM's linked disk depends on it. Only the image's owner
 * can place a hold.
 *
 * @param host the machine that stores the linked disk at {@code path}, as reported by the client
 * @param accessKeys the access key that added the hold, and any keys that have replaced that key
 * @param passphraseKey the encryption key that wraps the linked disk's passphrase, as reported by
 *     the client
 */
@RecordBuilder
public record Hold(
    String holdId,
    ImageId imageId,
    AccountId account,
    RegionId region,
    UUID diskId,
    String host,
    String path,
    Instant createdAt,
    List<String> accessKeys,
    Optional<KeyId> passphraseKey)
    implements Entity, HoldBuilder.With {
  public static final String KIND = "hold/";

  /** The approximate size of a hold's ids and timestamp. */
  private static final long FIXED_BYTES = 128;

  public Hold {
    accessKeys = List.copyOf(accessKeys);
  }

  @Override
  public String key() {
    return key(imageId, holdId);
  }

  public static String key(ImageId imageId, String holdId) {
    return KIND + imageId + "/" + holdId;
  }

  public static List<Hold> on(EntityLookup state, ImageId imageId) {
    return List.copyOf(state.all(Hold.class, key(imageId, "")));
  }

  /** Returns this hold as it also belongs to the successor of one of its access keys. */
  public Hold withSuccessor(String successor) {
    return withAccessKeys(
        Stream.concat(accessKeys.stream(), Stream.of(successor)).distinct().toList());
  }

  /** Returns {@code host:path} of the linked disk, quoted for a message. */
  public String location() {
    return UntrustedText.value(host + ":" + path);
  }

  /** Returns the approximate size of this record in a backup, before compression. */
  public long bytes() {
    return FIXED_BYTES + (host + path).getBytes(StandardCharsets.UTF_8).length;
  }
}
