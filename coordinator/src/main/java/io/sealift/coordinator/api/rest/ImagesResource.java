package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.ResourceType;
import io.sealift.coordinator.command.CatalogCommand.SnapshotRetention;
import io.sealift.coordinator.command.CatalogCommand.TagRemoval;
import io.sealift.coordinator.command.Command.VerifyImage;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.query.ImageQuery;
import io.sealift.coordinator.query.PageRequest;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.ImageCreated;
import io.sealift.protocol.api.ImageApi.ImageDeletion;
import io.sealift.protocol.api.ImageApi.ImageRepair;
import io.sealift.protocol.api.ImageApi.ImageTags;
import io.sealift.protocol.api.ImageApi.ImagesJson;
import io.sealift.protocol.api.ImageApi.NewImage;
import io.sealift.protocol.api.ImageApi.RepairAccepted;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.RefusedException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints under {@code /v1/images}, which list, create, tag, verify, repair and delete
 * images.
 */
public record ImagesResource(CatalogReader catalog) {

  private static final String ID = "imageId";

  public void addTo(Routes routes) {
    routes
        .get(ImageApi.LIST_IMAGES, this::listImages, ImageQuery.class)
        .change(ImageApi.CREATE_IMAGE, this::createImage)
        .get(ImageApi.GET_IMAGE, this::getImage)
        .change(ImageApi.DELETE_IMAGE, this::deleteImage, ImageDeletion.class)
        .change(ImageApi.TAG_IMAGE, this::tagImage)
        .change(ImageApi.VERIFY_IMAGE, this::verifyImage)
        .change(ImageApi.REPAIR_IMAGE, this::repairImage);
  }

  private Response listImages(RestCall call) {
    ImageQuery query = call.query(ImageQuery.class);
    Instant now = call.now();
    PageRequest.Slice<ImageJson> images =
        catalog.images(call::read, call.account(), call.identity().scope(), query, now);
    return Response.ok(new ImagesJson(images.items(), images.total()));
  }

  /** Creates an image from snapshots. It is available at once. */
  private CompletionStage<Response> createImage(RestCall call) {
    NewImage body = call.body(NewImage.class);
    CreateImageRequest request =
        new CreateImageRequest(
            body.region(),
            body.snapshotIds(),
            Optional.of(body.name()),
            body.description(),
            body.resourceGroup(),
            body.tags().orElse(Map.of()),
            ExtendedImageAttributes.Traits.NONE,
            body.requestToken());
    return call.send(
        new CreateImage(request), image -> Response.ok(new ImageCreated(new ImageId(image))));
  }

  private Response getImage(RestCall call) {
    ImageId id = call.id(ID, ImageId::new);
    Instant now = call.now();
    return call.read(state ->
            catalog
                .image(state, call.account(), id, now)
                .map(json ->
                    json.withTagsRevision(
                        state
                            .image(id)
                            .filter(image -> image.account().equals(call.account()))
                            .map(Revisions::ofTags))))
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  /**
   * Deletes an image and, unless {@code keepSnapshots} is true, its snapshots. For a lost image,
   * only the record is deleted.
   */
  private CompletionStage<Response> deleteImage(RestCall call) {
    ImageId id = call.id(ID, ImageId::new);
    ImageDeletion query = call.query(ImageDeletion.class);
    boolean keepSnapshots = query.keepSnapshots();
    return call.send(
        new DeleteImage(
            Optional.empty(),
            id.value(),
            keepSnapshots ? SnapshotRetention.KEEP : SnapshotRetention.DELETE,
            query.force()),
        subject -> Response.empty());
  }

  /** Replaces all tags of an image. */
  private CompletionStage<Response> tagImage(RestCall call) {
    ImageId id = call.id(ID, ImageId::new);
    return call.send(
        new ChangeTags(
            ResourceType.IMAGE,
            Optional.empty(),
            List.of(id.value()),
            call.body(ImageTags.class).tags(),
            TagRemoval.ALL,
            List.of()),
        subject -> Response.empty());
  }

  /** Decrypts and checks every block of an image. */
  private CompletionStage<Response> verifyImage(RestCall call) {
    call.requireNoBody();
    return call.send(new VerifyImage(call.id(ID, ImageId::new)), OperationsResource::accepted);
  }

  /**
   * Repairs a damaged or lost image from a healthy copy. If a repair is already running, returns
   * that repair.
   */
  private CompletionStage<Response> repairImage(RestCall call) {
    return call.send(
        new SnapshotRepairCommand.RepairImage(
            call.id("imageId", ImageId::new), call.body(ImageRepair.class).from()),
        jobs ->
            Response.accepted(
                new RepairAccepted(
                    Arrays.stream(jobs.split(",", -1)).map(CopyJobId::new).toList())));
  }
}
