package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.protocol.api.ImageHoldApi.HoldAdded;
import io.sealift.protocol.api.ImageHoldApi.NewHold;
import io.sealift.protocol.api.RefusedException;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * The REST endpoints for holds, which protect an image from deletion while a linked disk needs it.
 */
public final class HoldsResource {
  private static final String ID = "imageId";
  private static final Pattern DISK_ID =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

  public void addTo(Routes routes) {
    routes
        .postForViewersToo(ImageHoldApi.ADD_HOLD, this::addHold)
        .changeForViewersToo(ImageHoldApi.REMOVE_HOLD, this::removeHold);
  }

  /**
   * Adds a hold, which protects one of your images from deletion and retention. Repeating the
   * request returns the same hold.
   */
  private CompletionStage<Response> addHold(RestCall call) {
    ImageId id = call.id(ID, ImageId::new);
    NewHold body = call.body(NewHold.class);
    return call.send(
        new CatalogCommand.AddHold(
            id,
            parseDiskId(body.diskId()),
            body.host(),
            body.path(),
            call.identity().accessKeyId(),
            body.keyId()),
        hold -> Response.ok(new HoldAdded(hold)));
  }

  /** Removes a hold. The cluster cannot verify that the linked disk no longer needs the image. */
  private CompletionStage<Response> removeHold(RestCall call) {
    return call.send(
        new CatalogCommand.RemoveHold(
            call.id(ID, ImageId::new),
            call.id("holdId", String::valueOf),
            call.identity().scope().map(scope -> call.identity().accessKeyId())),
        hold -> Response.empty());
  }

  private static UUID parseDiskId(String text) {
    if (!DISK_ID.matcher(text).matches()) {
      throw RefusedException.invalid("diskId", "must be a UUID in lower case");
    }
    return UUID.fromString(text);
  }
}
