package io.sealift.protocol.view;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ApiRoute;
import io.sealift.protocol.api.Empty;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WrappedKey;
import io.sealift.security.signature.TextSigner;
import io.sealift.security.signature.TextVerifier;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The HTTP API that an agent offers to the hosts of its site, at its control port. All requests
 * except {@link #GREET} carry a {@link HostAccessKeyProof} in place of a ticket, as do the requests
 * for blocks. A refusal is an {@link ErrorJson}.
 */
public final class HostApi {
  public static final ApiRoute<Empty, Greeting> GREET =
      ApiRoute.get("/v1/site/greeting", Greeting.class);
  public static final ApiRoute<ImageSelector, SiteImages> FIND_IMAGES =
      ApiRoute.post("/v1/site/images", SiteImages.class);
  public static final ApiRoute<NewDiskKey, DiskPassphrase> CREATE_DISK_KEY =
      ApiRoute.post("/v1/site/disk-keys", DiskPassphrase.class);
  public static final ApiRoute<DiskKey, DiskPassphrase> UNWRAP_DISK_KEY =
      ApiRoute.post("/v1/site/disk-keys/unwrap", DiskPassphrase.class);

  /**
   * The response by which a host authenticates an agent. The agent's certificate is new at each
   * start, and its dates mean nothing at a site with a wrong clock. So the agent signs the
   * certificate's hash with its long-term key, which hosts have saved.
   *
   * @param challenge the text that the host signs to authenticate itself; valid for 30 minutes. A
   *     host signs it only if it begins with {@code certificateSha256}, so that no agent can relay
   *     another agent's challenge
   * @param alone present while the site has no contact with any coordinator
   */
  public record Greeting(
      String certificateSha256,
      String signature,
      String challenge,
      Optional<OfflineStatus> alone,
      Optional<Integer> blockPort) {
    private static final String PURPOSE = "sealift/1/agent-certificate";

    /**
     * Returns a copy with the port on which the agent serves blocks, so that {@code sealift doctor}
     * can test that port without starting a transfer.
     */
    public Greeting withBlockPort(int port) {
      return new Greeting(certificateSha256, signature, challenge, alone, Optional.of(port));
    }

    public static String sign(TextSigner agentSigner, RegionId region, String certificateSha256) {
      return agentSigner.sign(PURPOSE, region + "\n" + certificateSha256);
    }

    /**
     * Whether the agent with this long-term key has signed this greeting. False for a malformed
     * key.
     */
    public boolean isSignedBy(RegionId region, String agentKey) {
      try {
        return TextVerifier.of(List.of(agentKey))
            .verifies(PURPOSE, region + "\n" + certificateSha256, signature);
      } catch (IllegalArgumentException e) {
        return false;
      }
    }
  }

  /**
   * Says that the site has no contact with any coordinator.
   *
   * @param since when it last heard one, by the coordinator's clock
   */
  public record OfflineStatus(Instant since) {}

  /**
   * Selects images by name or id. With neither, it selects all images that the access key may see.
   *
   * @param name an image name; selects its versions, whichever account owns them
   */
  public record ImageSelector(Optional<String> name, Optional<ImageId> imageId) {}

  /**
   * The site's images that match a host's {@link ImageSelector}.
   *
   * @param transfer the transfer mode that the cluster's settings allow, such as {@code auto}
   * @param alone present while the site has no contact with any coordinator
   * @param vacantNames the matching names that have lost their last offered version; absent if none
   */
  public record SiteImages(
      List<SignedImage> images,
      String transfer,
      Optional<OfflineStatus> alone,
      Optional<List<SignedVacantName>> vacantNames) {}

  /**
   * A host's request for a LUKS passphrase with which to encrypt a new VM disk. The image need not
   * be at the site yet.
   *
   * @param diskId chosen by the host
   * @param owner the account of the image
   * @param name the name of the image's versions; it must be in the access key's scope
   * @param key the name or id of a key of the caller's account, or {@code service}
   */
  public record NewDiskKey(UUID diskId, AccountId owner, String name, String key) {}

  /**
   * A VM disk's LUKS passphrase, encrypted with a region's key and stored only on the host.
   * Decryption succeeds only in that region, for the same account, and with all fields of this
   * record unchanged.
   */
  public record DiskKey(UUID diskId, AccountId owner, String name, WrappedKey wrappedKey) {}

  /**
   * A VM disk's LUKS passphrase as an agent returns it to a host: in plain text for immediate use,
   * and encrypted ({@code wrapped}) for the host to store.
   *
   * @param passphrase 44 characters, to be passed to LUKS without decoding
   */
  public record DiskPassphrase(String passphrase, String keyName, DiskKey wrapped) {
    public DiskPassphrase {
      keyName = UntrustedText.value(keyName);
    }

    @Override
    public String toString() {
      return "DiskPassphrase[redacted]";
    }
  }

  private HostApi() {}
}
