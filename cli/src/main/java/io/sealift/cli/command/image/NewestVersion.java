package io.sealift.cli.command.image;

import io.sealift.api.FamilyJson;
import io.sealift.api.ImageApi;
import io.sealift.api.ImageJson;
import io.sealift.api.ImageJson.ImageDisk;
import io.sealift.api.ImageStatus;
import io.sealift.api.ImportRequest;
import io.sealift.api.ImportedFrom;
import io.sealift.api.JobApi;
import io.sealift.api.JobJson;
import io.sealift.api.Open;
import io.sealift.api.TransferApi;
import io.sealift.api.TransferApi.ImportAccepted;
import io.sealift.api.VersionJson;
import io.sealift.api.VersionJson.VersionCopy;
import io.sealift.api.VersionJson.VersionState;
import io.sealift.cli.argument.KeyChoice;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.command.version.Families;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.copy.CopyJobId;
import io.sealift.protocol.Transfer;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Compares the disks of an import with the newest version of its name.
 *
 * @param request the import's request, with its disks
 * @param notes takes lines for people
 */
record NewestVersion(ApiClient client, ImportRequest request, Consumer<String> notes) {

  /** How many failed and unfinished versions may hide the newest one. */
  private static final int VERSIONS = 20;

  /** An import without progress for this time has lost its client. */
  private static final Duration ABANDONED = Duration.ofSeconds(10);

  /** The result of the comparison. */
  sealed interface Verdict {}

  /** The disks are new. The newest number was {@code after}, or 0. */
  record IsNew(int after) implements Verdict {}

  /** This image holds the same bytes. */
  record IsSame(VersionJson version, ImageJson image) implements Verdict {}

  /** This unfinished import holds the same bytes so far. */
  record Continues(ImageJson image) implements Verdict {
    /** What its own client was answered, as far as the image says it. */
    ImportAccepted accepted() {
      return new ImportAccepted(
          image.jobId().orElseThrow(),
          image.imageId(),
          Optional.of(image.family()),
          Optional.of(image.version()),
          Transfer.AUTO.word());
    }
  }

  /** Compares. An import of the name that still runs is awaited, unless {@code joins} is false. */
  Verdict compare(boolean joins) throws IOException, InterruptedException {
    List<VersionJson> versions = versions(client, request.name());
    IsNew isNew = new IsNew(versions.isEmpty() ? 0 : versions.get(0).version());
    for (VersionJson version : versions) {
      if (isImported(version)) {
        return same(version).orElse(isNew);
      }
      Optional<ImageJson> image =
          joins && !version.regions().get(0).state().is(ImageStatus.CREATE_FAILED)
              ? image(client, version.regions().get(0))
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
  static Optional<IsSame> withSameFile(ApiClient client, ImportRequest request, ImportInput origin)
      throws IOException, InterruptedException {
    List<VersionJson> versions =
        versions(client, request.name()).stream().filter(NewestVersion::isImported).toList();
    Optional<VersionJson> newest =
        versions.stream()
            .filter(
                version ->
                    version.version() == versions.get(0).version()
                        || version.state().is(VersionState.WITHDRAWN))
            .filter(version -> isOfSameFile(version, request, origin))
            .findFirst();
    for (VersionCopy copy :
        newest.map(version -> usableCopies(version, request)).orElse(List.of())) {
      Optional<ImageJson> image = image(client, copy);
      if (image.filter(found -> MachineOptions.fits(found, request)).isPresent()) {
        return Optional.of(new IsSame(newest.orElseThrow(), image.get()));
      }
    }
    return Optional.empty();
  }

  private static boolean isOfSameFile(
      VersionJson version, ImportRequest request, ImportInput origin) {
    Optional<String> checksum = request.importedFrom().flatMap(ImportedFrom::checksum);
    Optional<String> readAs = request.importedFrom().flatMap(ImportedFrom::readAs);
    return checksum.isPresent()
        && (version.regions().stream()
                .flatMap(copy -> copy.imageId().stream())
                .anyMatch(image -> origin.isKnownAs(request, image))
            || version
                .importedFrom()
                .filter(file -> file.checksum().equals(checksum) && file.readAs().equals(readAs))
                .isPresent());
  }

  /** Returns the newest versions of the user's name, the newest first. */
  static List<VersionJson> versions(ApiClient client, String name)
      throws IOException, InterruptedException {
    return Families.find(client, name, VERSIONS).map(FamilyJson::versions).orElse(List.of());
  }

  private static boolean isImported(VersionJson version) {
    return version.regions().size() != 1
        || !version
            .regions()
            .get(0)
            .state()
            .isAnyOf(ImageStatus.WAITING, ImageStatus.CREATING, ImageStatus.CREATE_FAILED);
  }

  /** The import's own region is first. */
  private static List<VersionCopy> usableCopies(VersionJson version, ImportRequest request) {
    return version.regions().stream()
        .filter(copy -> copy.state().is(ImageStatus.AVAILABLE))
        .sorted(Comparator.comparing(copy -> !copy.region().value().equals(request.region())))
        .toList();
  }

  /** Returns empty if the image was deleted meanwhile, or is outside the access key's scope. */
  private static Optional<ImageJson> image(ApiClient client, VersionCopy copy)
      throws IOException, InterruptedException {
    if (copy.imageId().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(client.call(ImageApi.GET_IMAGE.of(copy.imageId().get())));
    } catch (RestFailure e) {
      if (e.isAboutContent()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The same bytes for another kind of machine are a new version. */
  private boolean mayBeSame(ImageJson image) {
    return MachineOptions.fits(image, request)
        && image.disks().stream()
            .map(ImageDisk::sizeBytes)
            .toList()
            .equals(request.disks().stream().map(ImportRequest.Disk::sizeBytes).toList());
  }

  /** One readable image answers for its version. */
  private Optional<Verdict> same(VersionJson version) throws IOException, InterruptedException {
    String problem = "no region has a usable copy";
    for (VersionCopy copy : usableCopies(version, request)) {
      try {
        Optional<ImageJson> image = image(client, copy);
        if (image.isPresent()) {
          boolean isSame =
              mayBeSame(image.get())
                  && client
                      .call(TransferApi.DOWNLOAD_IMAGE.of(image.get().imageId()))
                      .disks()
                      .stream()
                      .map(
                          disk ->
                              new ImportRequest.Disk(disk.geometry().sizeBytes(), disk.digest()))
                      .toList()
                      .equals(request.disks());
          return isSame ? Optional.of(new IsSame(version, image.get())) : Optional.empty();
        }

      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    notes.accept(
        "cannot compare with %s:%s (%s); importing a new version"
            .formatted(request.name(), version.version(), problem));
    return Optional.empty();
  }

  /** Waits while another client works on an import. Returns false if the import stands still. */
  private boolean awaitEnd(ImageJson image) throws IOException, InterruptedException {
    CopyJobId jobId = image.jobId().orElseThrow();
    notes.accept(
        "%s is unfinished; waiting while job %s makes progress"
            .formatted(ImageNames.version(image), jobId));
    String before = "";
    long movedAt = System.nanoTime();
    while (System.nanoTime() - movedAt < ABANDONED.toNanos()) {
      JobJson job = client.call(JobApi.GET_JOB.of(jobId), JobWatcher.UNTIL_END);
      if (JobWatcher.hasEnded(job)) {
        return true;
      }
      String now = job.targets().get(0).state().text() + job.targets().get(0).bytesDone();
      movedAt = now.equals(before) ? movedAt : System.nanoTime();
      before = now;
    }
    return false;
  }

  private boolean continues(ImageJson image) {
    return image.region().value().equals(request.region())
        && image.label().equals(request.label())
        && image.importedFrom().equals(request.importedFrom())
        && hasKey(image, request);
  }

  /** Whether an image uses the key that a request asks for, if it asks for one. */
  static boolean hasKey(ImageJson image, ImportRequest request) {
    if (request.keyId().isPresent()) {
      return request.keyId().equals(image.keyId().map(Open::text));
    }
    return MachineOptions.allows(
        request.encrypt().map(own -> own ? "service" : KeyChoice.DEFAULT), image.keyName());
  }
}
