package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The REST routes for names, their versions, replication rules and shares. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class VersionApi {
  public static final ApiRoute<ListFilter, NamesJson> LIST_NAMES =
      ApiRoute.get("/v1/names", NamesJson.class);
  public static final ApiRoute<RuleChange, ReplicationPlan> REPLICATE_NAME =
      ApiRoute.post("/v1/names/replicate", ReplicationPlan.class);
  public static final ApiRoute<NameChoice, NameJson> STOP_REPLICATION =
      ApiRoute.post("/v1/names/stop", NameJson.class);
  public static final ApiRoute<VersionChange, NameJson> ROLLBACK_VERSION =
      ApiRoute.post("/v1/versions/rollback", NameJson.class);
  public static final ApiRoute<VersionChange, NameJson> WITHDRAW_VERSION =
      ApiRoute.post("/v1/versions/withdraw", NameJson.class);
  public static final ApiRoute<VersionChange, NameJson> RELEASE_VERSION =
      ApiRoute.post("/v1/versions/release", NameJson.class);
  public static final ApiRoute<VersionChange, NameJson> PIN_VERSION =
      ApiRoute.post("/v1/versions/pin", NameJson.class);
  public static final ApiRoute<VersionChange, NameJson> UNPIN_VERSION =
      ApiRoute.post("/v1/versions/unpin", NameJson.class);
  public static final ApiRoute<VersionSignature, Empty> SIGN_VERSION =
      ApiRoute.post("/v1/versions/sign", Empty.class);
  public static final ApiRoute<VersionDeletion, VersionsDeleted> DELETE_VERSIONS =
      ApiRoute.postOnce("/v1/versions/delete", VersionsDeleted.class);
  public static final ApiRoute<ImageLookup, ImageFound> LOOK_UP_IMAGE =
      ApiRoute.get("/v1/lookup", ImageFound.class);
  public static final ApiRoute<ImageShares, Empty> SHARE_IMAGE =
      ApiRoute.post("/v1/images/:imageId/share", Empty.class);
  public static final ApiRoute<ShareChange, SharesChanged> CHANGE_SHARES =
      ApiRoute.post("/v1/shares", SharesChanged.class);
  public static final ApiRoute<ShareDrop, SharesChanged> DROP_SHARE =
      ApiRoute.postOnce("/v1/shares/drop", SharesChanged.class);

  public record NamesJson(List<NameJson> names, int total) {}

  /**
   * The effects of setting or changing a replication rule.
   *
   * @param copies the copies that the rule still has to make, in each region's order
   * @param releases the complete versions that it releases at once
   * @param deletions the versions that it deletes after these releases and their grace period
   * @param regionDeletions the copies that it deletes only in regions that keep fewer versions
   */
  public record ReplicationPlan(
      NameJson after,
      List<PlannedCopy> copies,
      List<Integer> releases,
      List<Integer> deletions,
      List<PlannedCopy> regionDeletions) {}

  /**
   * Sets or changes the replication rule of an image name. Absent fields keep their values.
   *
   * @param name the name of one of your images
   * @param allRegions true for all regions, also those that are added later
   * @param targets the target regions; with allRegions, list only the regions for which you choose
   *     a key
   * @param optional the regions that a release does not wait for
   * @param keep 1 to 10000 released versions to keep; older ones are deleted
   * @param keepAll true to delete nothing, as a new rule does
   * @param keepIn overrides of {@code keep} for single regions; replaces all earlier overrides
   * @param maxWaitSeconds 0 to 31622400 seconds that a release waits for an absent region, counted
   *     from the last contact; initially one day
   * @param waitForever true if releases never leave an absent region out
   * @param graceSeconds 0 to 31622400 seconds from the expiry of a version to its deletion;
   *     initially one day
   * @param manual true if a user must release each version
   * @param transfer {@code auto}, {@code plain}, {@code compact} or {@code full}; how imports and
   *     copies send blocks. With auto, the initial value, the cluster's settings decide. By
   *     default, the sites then get patches
   * @param dryRun true to change nothing
   * @param trust up to 32 public SSH keys, each as the line of its {@code .pub} file. The rule then
   *     copies and releases only versions that one of them has signed. Replaces all earlier keys;
   *     if the list is empty, as in a new rule, no signature is needed
   * @param add regions to add to the rule, or whose key changes
   * @param remove regions to remove from the rule, even if it covers all regions. They get no new
   *     copies, and retention still applies to their images
   * @param pilots required regions in which the name also means a version that waits for its
   *     release; sets manual. Replaces all earlier pilots. An empty list also ends
   *     releaseAfterSeconds
   * @param releaseAfterSeconds 0 to 31622400 seconds at the pilots, after which a version is
   *     released if all your hosts there have reported it without an error
   * @param releaseAfterNever true if only a user releases the pilots' version, as in a new rule
   */
  @RecordBuilder
  public record RuleChange(
      String name,
      Optional<Boolean> allRegions,
      Optional<List<RuleTarget>> targets,
      Optional<List<String>> optional,
      Optional<Integer> keep,
      @JsonFlag boolean keepAll,
      Optional<Map<String, Integer>> keepIn,
      Optional<Long> maxWaitSeconds,
      @JsonFlag boolean waitForever,
      Optional<Long> graceSeconds,
      Optional<Boolean> manual,
      Optional<String> transfer,
      @JsonFlag boolean dryRun,
      Optional<List<String>> trust,
      Optional<List<RuleTarget>> add,
      Optional<List<String>> remove,
      Optional<List<String>> pilots,
      Optional<Long> releaseAfterSeconds,
      @JsonFlag boolean releaseAfterNever) {}

  public record PlannedCopy(int version, RegionId region) {}

  public record NameChoice(String name) {}

  /**
   * @param image a version, as {@code web:7} or {@code web@DIGEST}, or the id of one of its images
   * @param force true to allow: releasing a version that is missing in required regions;
   *     withdrawing the latest version without a complete earlier one; withdrawing an unknown
   *     digest
   */
  public record VersionChange(String image, @JsonFlag boolean force) {}

  /**
   * @param image a version, as {@code web:7}. A bare name is accepted only if it has a single
   *     version, or with allVersions
   * @param region the region to delete from; by default, all regions
   * @param force true to delete even images that linked disks of VMs still depend on; these disks
   *     then stop working
   */
  public record VersionDeletion(
      String image,
      Optional<String> region,
      @JsonFlag boolean allVersions,
      @JsonFlag boolean keepSnapshots,
      @JsonFlag boolean force) {}

  /**
   * @param image a version, as {@code web:7}
   * @param signature from {@code ssh-keygen -Y sign -n sealift}
   */
  public record VersionSignature(String image, String signature) {}

  public record VersionsDeleted(int deletedImages) {}

  /**
   * @param image an id, or a name as {@code web}, {@code web:7}, {@code web@DIGEST} or {@code
   *     ACCOUNT/web}
   * @param region by default, a region with a usable image
   */
  public record ImageLookup(Optional<String> image, Optional<String> region) {}

  /**
   * @param copies all images of the same version
   * @param notice says that the region is behind, that a newer version is on its way, or that the
   *     version is withdrawn
   */
  public record ImageFound(ImageJson image, List<ImageJson> copies, Optional<String> notice) {}

  /**
   * Adds and removes accounts with which an image is shared. Each list has up to 10 accounts, and
   * at least one list must have one.
   */
  public record ImageShares(
      Optional<List<String>> addAccounts, Optional<List<String>> removeAccounts) {}

  /**
   * Adds and removes accounts with which a name, version or image is shared. Each list has up to 10
   * accounts, and at least one list must have one.
   *
   * @param image a bare name for all versions, a version as {@code web:7}, or the id of a single
   *     image
   */
  public record ShareChange(
      String image, Optional<List<String>> addAccounts, Optional<List<String>> removeAccounts) {}

  /**
   * @param image the shared image that you no longer want access to: a name as {@code OWNER/web}, a
   *     version as {@code OWNER/web:7}, or an image id
   */
  public record ShareDrop(String image) {}

  /**
   * @param image the name, version (such as {@code web:7}) or image id whose shares were changed
   */
  public record SharesChanged(String image) {}

  /**
   * A region of the rule.
   *
   * @param keyId the name or id of a key there; the default key if absent
   */
  public record RuleTarget(String region, Optional<String> keyId) {}

  private VersionApi() {}
}
