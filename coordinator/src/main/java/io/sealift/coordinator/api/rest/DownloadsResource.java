package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.coordinator.policy.ImageUsabilityValidator;
import io.sealift.coordinator.policy.copy.ReadSourceSelector;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccessRight;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.TransferApi.MismatchReport;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints that issue tickets for reading an image's disks from an agent. The caller must
 * own the image or have received a share of it.
 */
public record DownloadsResource(TransferTicketIssuer ticketIssuer) {
  private static final String ID = "imageId";

  public void addTo(Routes routes) {
    routes
        .postForViewersToo(TransferApi.DOWNLOAD_IMAGE, this::downloadImage)
        .postForViewersToo(TransferApi.READ_IMAGE, this::readImage)
        .postForViewersToo(TransferApi.REPORT_MISMATCH, this::reportMismatch);
  }

  /**
   * Returns a ticket for each disk of an image that the caller owns or that is shared with the
   * caller. Agents accept tickets for 30 minutes.
   */
  private CompletionStage<Response> downloadImage(RestCall call) {
    call.requireNoBody();
    ImageId id = call.id(ID, ImageId::new);
    TransferTicketIssuer.Downloads disks =
        call.read(state -> {
          Image image = requireVisible(state, call, id);
          // Skip the usability check if the caller is redirected to another copy, which happens
          // after the caller has reported corrupt data from this one.
          if (trustedSource(state, call, image).equals(image)) {
            ImageUsabilityValidator.require(state, image);
          }
          return selectDownloads(state, call, image, defaultSource(state, call, image));
        });
    return CompletableFuture.completedFuture(
        Response.ok(ticketIssuer.issueDownloadTickets(call.identity(), disks, call.now())));
  }

  /**
   * Returns a read ticket for each disk of an image. Unlike a download, this also works for a
   * damaged image, and for a running copy, which is read from its source. After status 503, clients
   * should wait and retry.
   */
  private CompletionStage<Response> readImage(RestCall call) {
    call.requireNoBody();
    ImageId id = call.id(ID, ImageId::new);
    TransferTicketIssuer.Downloads disks =
        call.read(state -> {
          Image image = currentCopy(state, call, id);
          return selectDownloads(state, call, image, defaultSource(state, call, image));
        });
    return CompletableFuture.completedFuture(
        Response.ok(ticketIssuer.issueDownloadTickets(call.identity(), disks, call.now())));
  }

  /**
   * Reports that a region has sent bytes that do not match the digest. Later reads with your access
   * key use another copy of the image, if there is one. The region checks the disk, and a problem
   * is shown to the image's owner.
   */
  private CompletionStage<Response> reportMismatch(RestCall call) {
    ImageId id = call.id(ID, ImageId::new);
    SnapshotId disk = call.body(MismatchReport.class).snapshotId();
    if (!call.read(state -> mayHaveRead(state, call, currentCopy(state, call, id), disk))) {
      throw RefusedException.notFound("snapshotId", "there is no " + disk);
    }
    return call.send(
        new SnapshotRepairCommand.ReportMismatch(disk, call.identity().accessKeyId()),
        reported -> Response.empty());
  }

  private static boolean mayHaveRead(
      ClusterState state, RestCall call, Image image, SnapshotId disk) {
    return state.imagesOf(disk).anyMatch(other -> other.isFinished() && mayRead(state, call, other))
        || defaultSource(state, call, image).snapshots().contains(disk);
  }

  private Image trustedSource(ClusterState state, RestCall call, Image defaultSource) {
    return ReadSourceSelector.selectTrustedCopy(
        state,
        defaultSource,
        DigestMismatch.Reporter.ofKey(call.account(), call.identity().accessKeyId()),
        other -> mayRead(state, call, other),
        region -> ticketIssuer.agents().pickForTransfer(region, call.now()).isPresent(),
        region -> ticketIssuer.agents().links().isOpen(region, call.now()));
  }

  private static Optional<String> sourceNotice(Image image, Image defaultSource, Image source) {
    if (!source.equals(defaultSource)) {
      return Optional.of(
          "reading from region %s, because region %s has sent wrong bytes"
              .formatted(source.region(), defaultSource.region()));
    }
    String text =
        image.isBeingCreated()
            ? "reading from region %s until the copy is available"
            : "the copy has failed; reading from region %s until you retry or repeat it";
    return image.isFinished() ? Optional.empty() : Optional.of(text.formatted(source.region()));
  }

  /**
   * Returns the image with this id or, if that copy failed or was lost, the copy that replaced it.
   * Linked disks keep using the old id.
   */
  private static Image currentCopy(ClusterState state, RestCall call, ImageId id) {
    Image image = requireVisible(state, call, id);
    return new ImageVersions(state, image.version().nameId())
        .replacement(image)
        .filter(other -> mayRead(state, call, other))
        .orElse(image);
  }

  static Image requireVisible(ClusterState state, RestCall call, ImageId id) {
    return state
        .image(id)
        .filter(image -> mayRead(state, call, image))
        .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
  }

  private static boolean mayRead(ClusterState state, RestCall call, Image image) {
    return state.images().relation(call.account(), image).isPresent()
        && call.identity().covers(image);
  }

  private static Image defaultSource(ClusterState state, RestCall call, Image image) {
    return ReadSourceSelector.select(state, image, other -> mayRead(state, call, other));
  }

  /**
   * Selects the copy to read, and returns its disks and the access rights on which their tickets
   * depend.
   *
   * @param defaultSource the default copy, which is used unless the caller has reported it as
   *     corrupt
   */
  private TransferTicketIssuer.Downloads selectDownloads(
      ClusterState state, RestCall call, Image image, Image defaultSource) {
    Image source = trustedSource(state, call, defaultSource);
    Set<AccessRight> rights = new HashSet<>(state.shares().rights(call.account(), image));
    rights.addAll(state.shares().rights(image.account(), defaultSource));
    if (!source.equals(defaultSource)) {
      rights.addAll(state.shares().rights(call.account(), source));
    }
    for (Image involvedImage : List.of(image, defaultSource, source)) {
      rights.addAll(
          TransferTicketIssuer.rights(call, involvedImage.imageId(), involvedImage.keyReference()));
    }
    return new TransferTicketIssuer.Downloads(
        source.region(),
        image.region(),
        source
            .disks(state)
            .filter(disk -> disk.committed().isPresent())
            .map(disk ->
                new TransferTicketIssuer.Download(
                    disk.snapshotId(), disk.geometry(), disk.digest()))
            .toList(),
        rights,
        sourceNotice(image, defaultSource, source));
  }
}
