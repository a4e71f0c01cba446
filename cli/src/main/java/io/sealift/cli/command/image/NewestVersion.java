package io.sealift.cli.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.api.JobApi;
import io.sealift.cli.argument.KeyChoice;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.version.Families;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.client.transfer.TransferOffer;
import io.sealift.client.transfer.TransferProgress;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Compares the disks of an import with the newest version of its name. Agents compute digests for
 * this command only, so the cluster keeps no fingerprint of a disk.
 *
 * @param request the import's request, with its disks
 * @param uploads creates an upload of the disks that gives up soon
 * @param notes takes lines for people
 */
record NewestVersion(
    ApiClient client,
    JsonNode request,
    Supplier<ImageUpload> uploads,
    ProgressDisplay display,
    Consumer<String> notes) {

  /** How many failed and unfinished versions may hide the newest one. */
  static final int VERSIONS = 20;

  /** The name of the comparison in the display. */
  static final String WORK = "newest version";

  /** An import without progress for this time has lost its client. */
  private static final Duration ABANDONED = Duration.ofSeconds(10);

  /** The result of the comparison. */
  sealed interface Verdict {}

  /** The disks are new. The newest number was {@code after}, or 0. */
  record IsNew(int after) implements Verdict {}

  /** This image holds the same bytes. */
  record IsSame(JsonNode version, JsonNode image) implements Verdict {}

  /** This unfinished import holds the same bytes so far. */
  record Continues(JsonNode image) implements Verdict {}

  /** Compares. An import of the name that still runs is awaited, unless {@code joins} is false. */
  Verdict compare(boolean joins) throws IOException, InterruptedException {
    JsonNode versions =
        Families.own(client, request.path("name").asText(), VERSIONS).path("versions");
    IsNew isNew = new IsNew(versions.path(0).path("version").asInt());
    for (JsonNode version : versions) {
      if (isImported(version)) {
        return same(version).orElse(isNew);
      }
      Optional<JsonNode> image =
          joins && !version.at("/regions/0/state").asText().equals("CREATE_FAILED")
              ? image(client, version.at("/regions/0"))
              : Optional.empty();
      if (image.isPresent() && mayBeSame(image.get())) {
        if (awaitEnd(image.get())) {
          return compare(true);
        }
        if (continues(image.get())) {
          return new Continues(image.get());
        }
      }
    }
    return isNew;
  }

  /**
   * Returns the newest version, or a withdrawn one, if it came from a file with the request's
   * checksum, and has a usable copy. Reads no disk.
   */
  static Optional<IsSame> withSameFile(ApiClient client, JsonNode request, ImportInput origin)
      throws IOException, InterruptedException {
    JsonNode file = request.path("importedFrom");
    List<JsonNode> versions =
        Families.own(client, request.path("name").asText(), VERSIONS)
            .path("versions")
            .valueStream()
            .filter(NewestVersion::isImported)
            .toList();
    Optional<JsonNode> newest =
        versions.stream()
            .filter(
                version ->
                    version.equals(versions.get(0))
                        || version.path("state").asText().equals("WITHDRAWN"))
            .filter(
                version ->
                    file.has("checksum")
                        && (version
                                .path("regions")
                                .valueStream()
                                .anyMatch(copy -> origin.isKnownAs(request, copy))
                            || Stream.of("checksum", "readAs")
                                .allMatch(
                                    field ->
                                        file.path(field)
                                            .equals(version.path("importedFrom").path(field)))))
            .findFirst();
    for (JsonNode copy : newest.map(version -> usableCopies(version, request)).orElse(List.of())) {
      Optional<JsonNode> image = image(client, copy);
      if (image.filter(found -> MachineOptions.fits(found, request)).isPresent()) {
        return Optional.of(new IsSame(newest.orElseThrow(), image.get()));
      }
    }
    return Optional.empty();
  }

  private static boolean isImported(JsonNode version) {
    return version.path("regions").size() > 1
        || !Set.of("WAITING", "CREATING", "CREATE_FAILED")
            .contains(version.at("/regions/0/state").asText());
  }

  /** The import's own region is first. */
  private static List<JsonNode> usableCopies(JsonNode version, JsonNode request) {
    return version
        .path("regions")
        .valueStream()
        .filter(copy -> copy.path("state").asText().equals("AVAILABLE"))
        .sorted(Comparator.comparing(copy -> !copy.path("region").equals(request.path("region"))))
        .toList();
  }

  /** Returns empty if the image was deleted meanwhile, or is outside the access key's scope. */
  private static Optional<JsonNode> image(ApiClient client, JsonNode copy)
      throws IOException, InterruptedException {
    if (!copy.has("imageId")) {
      return Optional.empty();
    }
    try {
      return Optional.of(client.get("/v1/images/" + copy.path("imageId").asText(), Map.of()));
    } catch (RestFailure e) {
      if (e.isAboutContent()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The same bytes for another kind of machine are a new version. */
  private boolean mayBeSame(JsonNode image) {
    return MachineOptions.fits(image, request)
        && image
            .path("disks")
            .findValuesAsText("sizeBytes")
            .equals(request.path("disks").findValuesAsText("sizeBytes"));
  }

  /** One readable image answers for its version. */
  private Optional<Verdict> same(JsonNode version) throws IOException, InterruptedException {
    String problem = "no region has a usable copy";
    for (JsonNode copy : usableCopies(version, request)) {
      try {
        Optional<JsonNode> image = image(client, copy);
        if (image.isPresent()) {
          boolean isSame =
              mayBeSame(image.get())
                  && uploads
                      .get()
                      .equalsImage(
                          offers("/v1/images/%s/download".formatted(copy.path("imageId").asText())),
                          shown());
          return isSame ? Optional.of(new IsSame(version, image.get())) : Optional.empty();
        }
      } catch (LocalFileException e) {
        throw e;
      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    notes.accept(
        "cannot compare with %s:%s (%s); importing a new version"
            .formatted(request.path("name").asText(), version.path("version").asText(), problem));
    return Optional.empty();
  }

  /** Waits while another client works on an import. Returns false if the import stands still. */
  private boolean awaitEnd(JsonNode image) throws IOException, InterruptedException {
    String jobId = image.path("jobId").asText();
    notes.accept(
        "%s is unfinished; waiting while job %s makes progress"
            .formatted(ImageNames.version(image), jobId));
    String before = "";
    long movedAt = System.nanoTime();
    while (System.nanoTime() - movedAt < ABANDONED.toNanos()) {
      JsonNode job = ApiJson.tree(client.call(JobApi.GET_JOB.of(jobId), JobWatcher.UNTIL_END));
      if (JobWatcher.hasEnded(job)) {
        return true;
      }
      String now = job.at("/targets/0/state").asText() + job.at("/targets/0/bytesDone").asText();
      movedAt = now.equals(before) ? movedAt : System.nanoTime();
      before = now;
    }
    return false;
  }

  private boolean continues(JsonNode image) throws IOException, InterruptedException {
    boolean isSameRequest =
        image.path("region").equals(request.path("region"))
            && image.path("label").equals(request.path("label"))
            && image.path("importedFrom").equals(request.path("importedFrom"))
            && (!request.has("encrypt") || hasKey(image, request));
    try {
      return isSameRequest
          && uploads
              .get()
              .continues(
                  offers("/v1/imports/%s/upload".formatted(image.path("jobId").asText())), shown());
    } catch (RestFailure e) {
      // It is paused, or has ended just now.
      return false;
    }
  }

  /** Whether an image uses the key that a request with {@code encrypt} asks for. */
  static boolean hasKey(JsonNode image, JsonNode request) {
    return request.has("keyId")
        ? request.path("keyId").equals(image.path("keyId"))
        : image
            .path("keyName")
            .asText()
            .equals(request.path("encrypt").asBoolean() ? "service" : KeyChoice.DEFAULT);
  }

  private TransferOffer.Source offers(String path) {
    return () ->
        TransferOffer.read(client.postRepeatable(path, StrictJson.mapper().createObjectNode()));
  }

  private TransferProgress shown() {
    return new ShownTransfer(display, WORK, () -> "comparing", notes);
  }
}
