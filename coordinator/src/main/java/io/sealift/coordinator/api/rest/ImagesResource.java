package io.sealift.coordinator.api.rest;

import io.sealift.api.ImageApi;
import io.sealift.api.ImageApi.ImageCreated;
import io.sealift.api.ImageApi.ImageDeletion;
import io.sealift.api.ImageApi.ImageTags;
import io.sealift.api.ImageApi.ImagesJson;
import io.sealift.api.ImageApi.NewImage;
import io.sealift.api.ImageJson;
import io.sealift.api.RefusedException;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.CatalogCommand.ChangeTags;
import io.sealift.coordinator.command.CatalogCommand.CreateImage;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.CatalogCommand.DeleteImage;
import io.sealift.coordinator.command.CatalogCommand.Removed;
import io.sealift.coordinator.command.CatalogCommand.Resource;
import io.sealift.coordinator.command.CatalogCommand.Retention;
import io.sealift.coordinator.command.Command.VerifyImage;
import io.sealift.coordinator.state.ImageProfile;
import io.sealift.coordinator.view.CatalogReader;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.coordinator.view.ImageQuery;
import io.sealift.coordinator.view.ListPage;
import io.sealift.copy.ImageId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** {@code /v1/images}. */
public record ImagesResource(
    ClusterView view, CatalogReader catalog, Commands commands, InstantSource clock) {

  private static final String ID = "imageId";

  public void addTo(Routes routes) {
    routes
        .get(ImageApi.LIST_IMAGES, this::listImages, ImageQuery.class)
        .post(ImageApi.CREATE_IMAGE, this::createImage)
        .get(ImageApi.GET_IMAGE, this::getImage)
        .delete(ImageApi.DELETE_IMAGE, this::deleteImage, ImageDeletion.class)
        .post(ImageApi.TAG_IMAGE, this::tagImage)
        .post(ImageApi.VERIFY_IMAGE, this::verifyImage);
  }

  private Response listImages(Call call) {
    ImageQuery query = call.query(ImageQuery.class);
    Instant now = clock.instant();
    ListPage.Part<ImageJson> images =
        view.read(
            state -> catalog.images(state, call.account(), call.identity().scope(), query, now));
    return Response.ok(new ImagesJson(images.shown(), images.total()));
  }

  /** Creates an image from snapshots. It is available at once. */
  private CompletionStage<Response> createImage(Call call) {
    NewImage body = call.body(NewImage.class);
    CreateImageRequest request =
        new CreateImageRequest(
            body.region(),
            body.snapshotIds(),
            Optional.of(body.name()),
            body.description(),
            body.resourceGroup(),
            body.tags().orElse(Map.of()),
            ImageProfile.Traits.NONE,
            body.requestToken());
    return commands.send(
        call, new CreateImage(request), image -> Response.ok(new ImageCreated(new ImageId(image))));
  }

  private Response getImage(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    Instant now = clock.instant();
    return view.read(state -> catalog.image(state, call.account(), id, now))
        .map(Response::ok)
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  /**
   * Deletes an image and, unless {@code keepSnapshots} is true, its snapshots. For a lost image,
   * only the record is deleted.
   */
  private CompletionStage<Response> deleteImage(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    ImageDeletion query = call.query(ImageDeletion.class);
    boolean keep = query.keepSnapshots().orElse(false);
    return commands.send(
        call,
        new DeleteImage(
            Optional.empty(), id.value(), keep ? Retention.KEEP : Retention.DELETE, query.force()),
        subject -> Response.empty());
  }

  /** Replaces all tags of an image. */
  private CompletionStage<Response> tagImage(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    return commands.send(
        call,
        new ChangeTags(
            Resource.IMAGE,
            Optional.empty(),
            List.of(id.value()),
            call.body(ImageTags.class).tags(),
            Removed.ALL,
            List.of()),
        subject -> Response.empty());
  }

  /** Decrypts and checks every block of an image. */
  private CompletionStage<Response> verifyImage(Call call) {
    call.requireNoBody();
    return commands.send(
        call, new VerifyImage(call.id(ID, ImageId::new)), OperationsResource::accepted);
  }
}
