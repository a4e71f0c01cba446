package io.sealift.api;

import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import java.util.Optional;

/** The passphrases of VMs' disks, and the holds of linked disks. */
@SuppressWarnings("MissingSummary") // The routes say what each record is for.
public final class VmDiskApi {
  public static final ApiRoute<NewDiskKey, DiskPassphrase> CREATE_DISK_KEY =
      ApiRoute.post("/v1/images/:imageId/disk-keys", DiskPassphrase.class);
  public static final ApiRoute<DiskKey, DiskPassphrase> UNWRAP_DISK_KEY =
      ApiRoute.post("/v1/disk-keys/unwrap", DiskPassphrase.class);
  public static final ApiRoute<NewHold, HoldAdded> ADD_HOLD =
      ApiRoute.post("/v1/images/:imageId/holds", HoldAdded.class);
  public static final ApiRoute<Empty, Empty> REMOVE_HOLD =
      ApiRoute.delete("/v1/images/:imageId/holds/:holdId", Empty.class);

  /**
   * @param diskId a UUID in lower case, which the client chooses
   * @param key the name or id of one of your keys, or {@code service}; by default the image's key
   */
  public record NewDiskKey(String diskId, Optional<String> key) {}

  /**
   * A wrapped passphrase. Keep it with the disk, because the cluster does not store it. It opens
   * only for the same account, and only if no field was changed.
   *
   * @param owner the account of the image
   * @param family the name of the image's versions
   */
  public record DiskKey(
      String diskId, RegionId region, AccountId owner, String family, String ciphertextBlob) {}

  /**
   * @param passphrase 44 characters, which LUKS takes as they are
   */
  public record DiskPassphrase(String passphrase, String keyName, DiskKey wrapped) {
    @Override
    public String toString() {
      return "DiskPassphrase[redacted]";
    }
  }

  /**
   * @param diskId a UUID in lower case, which the client chooses
   * @param host 1 to 255 characters
   * @param path 1 to 512 characters
   */
  public record NewHold(String diskId, String host, String path) {}

  public record HoldAdded(String holdId) {}

  private VmDiskApi() {}
}
