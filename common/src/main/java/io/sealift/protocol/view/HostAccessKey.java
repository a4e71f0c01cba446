package io.sealift.protocol.view;

import io.sealift.model.AccountId;
import io.sealift.protocol.api.ImageName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A region's record of an enabled access key that may read images there. It holds no secret, only a
 * public key with which agents verify a {@link HostAccessKeyProof}.
 *
 * @param images the names in its scope; empty for all names
 * @param transfer the transfer mode that the cluster's settings allow, such as {@code auto}
 */
public record HostAccessKey(
    String accessKeyId,
    AccountId account,
    String publicKey,
    List<String> images,
    Optional<Instant> expiresAt,
    String transfer) {
  /**
   * Whether this access key's scope includes the image name. The caller must still check that the
   * key's account may see the image.
   */
  public boolean covers(AccountId owner, String name) {
    return ImageName.isInScope(images, account, owner, name);
  }
}
