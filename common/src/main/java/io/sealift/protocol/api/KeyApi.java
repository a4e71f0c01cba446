package io.sealift.protocol.api;

import java.util.List;
import java.util.Optional;

/** The REST routes for the keys that encrypt images. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class KeyApi {
  public static final ApiRoute<ListFilter, KeysJson> LIST_KEYS =
      ApiRoute.get("/v1/keys", KeysJson.class);
  public static final ApiRoute<NewKey, OperationAccepted> CREATE_KEY =
      ApiRoute.postOnce("/v1/keys", OperationAccepted.class);
  public static final ApiRoute<Empty, KeyJson> GET_KEY =
      ApiRoute.get("/v1/keys/:keyId", KeyJson.class);
  public static final ApiRoute<Empty, OperationAccepted> ENABLE_KEY =
      ApiRoute.post("/v1/keys/:keyId/enable", OperationAccepted.class);
  public static final ApiRoute<Empty, OperationAccepted> DISABLE_KEY =
      ApiRoute.post("/v1/keys/:keyId/disable", OperationAccepted.class);
  public static final ApiRoute<KeyDeletion, OperationAccepted> SCHEDULE_KEY_DELETION =
      ApiRoute.post("/v1/keys/:keyId/schedule-deletion", OperationAccepted.class);
  public static final ApiRoute<Empty, OperationAccepted> CANCEL_KEY_DELETION =
      ApiRoute.post("/v1/keys/:keyId/cancel-deletion", OperationAccepted.class);
  public static final ApiRoute<Empty, OperationAccepted> ROTATE_KEY =
      ApiRoute.post("/v1/keys/:keyId/rotate", OperationAccepted.class);
  public static final ApiRoute<KeyRotation, OperationAccepted> SET_KEY_ROTATION =
      ApiRoute.post("/v1/keys/:keyId/rotation", OperationAccepted.class);
  public static final ApiRoute<KeyName, KeyJson> NAME_KEY =
      ApiRoute.post("/v1/keys/:keyId/name", KeyJson.class);
  public static final ApiRoute<KeyDescription, OperationAccepted> DESCRIBE_KEY =
      ApiRoute.post("/v1/keys/:keyId/describe", OperationAccepted.class);

  public record KeysJson(List<KeyJson> keys) {}

  /**
   * @param rotationSeconds 604800 to 63072000 seconds (7 days to 2 years) between new versions of
   *     the key; by default, the key is not rotated
   */
  public record NewKey(
      String region,
      Optional<String> name,
      Optional<String> description,
      Optional<Long> rotationSeconds) {}

  public record KeyName(String name) {}

  public record KeyDescription(String description) {}

  /**
   * @param rotationSeconds 604800 to 63072000 seconds (7 days to 2 years) between new versions of
   *     the key; by default, the key is not rotated
   */
  public record KeyRotation(Optional<Long> rotationSeconds) {}

  /**
   * @param days 7 to 366 days until the key is deleted
   */
  public record KeyDeletion(int days) {}

  private KeyApi() {}
}
