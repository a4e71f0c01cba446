package io.sealift.protocol.api;

import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Optional;

/**
 * The REST routes for the steps after a restore, or after the loss of the journal, a store or a key
 * ring.
 */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class RecoveryApi {
  public static final ApiRoute<Empty, RestoreJson> GET_RESTORE =
      ApiRoute.get("/v1/restore", RestoreJson.class);
  public static final ApiRoute<Confirmation, Empty> CONFIRM_RESTORE =
      ApiRoute.post("/v1/restore/confirm", Empty.class);
  public static final ApiRoute<Rebuild, OperationAccepted> REBUILD_REGION =
      ApiRoute.postOnce("/v1/regions/:region/rebuild", OperationAccepted.class);
  public static final ApiRoute<Empty, OperationAccepted> ACCEPT_STORE =
      ApiRoute.postOnce("/v1/regions/:region/accept-store", OperationAccepted.class);
  public static final ApiRoute<AcceptKeyRing, OperationAccepted> ACCEPT_KEY_RING =
      ApiRoute.postOnce("/v1/regions/:region/accept-key-ring", OperationAccepted.class);

  /**
   * @param dryRun report the differences, without changing anything
   * @param adopt the catalogue entries in the store to accept although no coordinator has signed
   *     them: their ids from the report of an earlier rebuild, or {@code all}
   */
  public record Rebuild(@JsonFlag boolean dryRun, Optional<List<String>> adopt) {
    public static final String ALL = "all";
  }

  /**
   * @param dryRun only list what accepting the region's current key ring would lose, without
   *     changing anything
   */
  public record AcceptKeyRing(boolean dryRun) {}

  /**
   * @param except the suspended rights to withdraw, each named by its {@code accessKeyId} or {@code
   *     share} value in the restore's status, or as {@code region:NAME}
   * @param onlyRegions true enables only the named regions, and leaves the restore unconfirmed.
   *     Confirm again without this flag after those regions have reported, because they may know of
   *     revocations that the backup lacks
   * @param enable the suspended rights that work again, named as in {@code except}. {@code regions}
   *     names all regions, and {@code all} every right. A right that has been revoked stays revoked
   */
  public record Confirmation(
      Optional<List<String>> except, @JsonFlag boolean onlyRegions, Optional<List<String>> enable) {
    public static final String ALL = "all";
    public static final String REGIONS = "regions";
  }

  private RecoveryApi() {}
}
