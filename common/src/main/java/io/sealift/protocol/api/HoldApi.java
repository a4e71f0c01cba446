package io.sealift.protocol.api;

/** The holds by which linked disks keep their images. */
@SuppressWarnings("MissingSummary") // The routes say what each record is for.
public final class HoldApi {

  public static final ApiRoute<NewHold, HoldAdded> ADD_HOLD =
      ApiRoute.post("/v1/images/:imageId/holds", HoldAdded.class);
  public static final ApiRoute<Empty, Empty> REMOVE_HOLD =
      ApiRoute.delete("/v1/images/:imageId/holds/:holdId", Empty.class);

  /**
   * @param diskId a UUID in lower case, which the client chooses
   * @param host 1 to 255 characters
   * @param path 1 to 512 characters
   */
  public record NewHold(String diskId, String host, String path) {}

  public record HoldAdded(String holdId) {}

  private HoldApi() {}
}
