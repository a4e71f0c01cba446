package io.sealift.protocol.api;

import java.util.List;
import java.util.Optional;

/** The steps after a restore, or after the loss of the journal, a store or a key ring. */
@SuppressWarnings("MissingSummary") // The routes say what each record is for.
public final class RecoveryApi {
  public static final ApiRoute<Empty, RestoreJson> GET_RESTORE =
      ApiRoute.get("/v1/restore", RestoreJson.class);
  public static final ApiRoute<Confirmation, Empty> CONFIRM_RESTORE =
      ApiRoute.postOnce("/v1/restore/confirm", Empty.class);
  public static final ApiRoute<Rebuild, OperationAccepted> REBUILD_REGION =
      ApiRoute.postOnce("/v1/regions/:region/rebuild", OperationAccepted.class);
  public static final ApiRoute<Empty, OperationAccepted> ACCEPT_STORE =
      ApiRoute.postOnce("/v1/regions/:region/accept-store", OperationAccepted.class);
  public static final ApiRoute<AcceptKeyRing, OperationAccepted> ACCEPT_KEY_RING =
      ApiRoute.postOnce("/v1/regions/:region/accept-key-ring", OperationAccepted.class);

  /**
   * @param dryRun report the differences, without changing anything
   * @param adopt the unsigned entries to believe: their ids from the report of an earlier rebuild,
   *     or {@code all}
   */
  public record Rebuild(Optional<Boolean> dryRun, Optional<List<String>> adopt) {
    public static final String ALL = "all";
  }

  /**
   * @param dryRun list what would be lost, without changing anything
   */
  public record AcceptKeyRing(boolean dryRun) {}

  /**
   * @param except the access keys and shares that stay withdrawn, by {@code accessKeyId} and {@code
   *     share}
   * @param onlyRegions true only admits the suspended regions. Confirm again without it when they
   *     have reported, so that no access key works before they could prove its revocation
   */
  public record Confirmation(Optional<List<String>> except, Optional<Boolean> onlyRegions) {}

  private RecoveryApi() {}
}
