package io.sealift.coordinator.api.rest;

import io.sealift.api.RefusedException;
import io.sealift.coordinator.api.agent.AgentCall;
import io.sealift.coordinator.api.http.Call;
import io.sealift.coordinator.api.http.Commands;
import io.sealift.coordinator.api.http.Response;
import io.sealift.coordinator.api.http.Routes;
import io.sealift.coordinator.command.FileCommand.ExportImage;
import io.sealift.coordinator.command.FileCommand.ExportImageRequest;
import io.sealift.coordinator.rules.AccountResources;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.view.ClusterView;
import io.sealift.copy.ImageId;
import io.sealift.protocol.FileInspection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * {@code /v1/images/{imageId}/export}. The rules are those of {@code ExportImage}.
 *
 * @param files checks the directory before an export starts
 */
public record ExportsResource(
    ClusterView view, Commands commands, AgentCall<FileInspection, FileInspection.Result> files) {
  private static final String ID = "imageId";
  private static final String RAW = "raw";

  /**
   * @param bucket a folder of the account in the region's exchange directory
   * @param prefix the beginning of the file names
   * @param format {@code raw}, {@code qcow2}, {@code vmdk} or {@code vhd}; by default, raw. The
   *     last two are available if the region converts files
   */
  private record ImageExport(String bucket, Optional<String> prefix, Optional<String> format) {}

  public void addTo(Routes routes) {
    routes.post("/v1/images/:imageId/export", this::exportImage);
  }

  /** Writes an image to files in the exchange directory of its region. */
  private CompletionStage<Response> exportImage(Call call) {
    ImageId id = call.id(ID, ImageId::new);
    ImageExport body = call.body(ImageExport.class);
    String format = body.format().orElse(RAW);
    Image image =
        view.read(state -> new AccountResources(state, call.account()).image(id.value()))
            .orElseThrow(() -> RefusedException.notFound(ID, "there is no " + id));
    ExportImageRequest request =
        new ExportImageRequest(
            image.region().value(), id.value(), body.bucket(), body.prefix(), format);
    FileInspection wanted =
        new FileInspection(
            call.account(), Optional.of(body.bucket()), Optional.of(format), List.of());
    return files
        .ask(image.region(), wanted, call.trace())
        .thenCompose(
            found -> {
              found.problem().ifPresent(ExportsResource::refuse);
              return commands.send(call, new ExportImage(request), OperationAccepted::response);
            });
  }

  private static void refuse(FileInspection.Problem problem) {
    String field =
        switch (problem.kind()) {
          case FORMAT, NO_CONVERSION -> "format";
          default -> "bucket";
        };
    throw RefusedException.conflict(field, problem.reason());
  }
}
