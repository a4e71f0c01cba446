package io.sealift.cli.command.image;

import io.sealift.cli.argument.PathConverter;
import io.sealift.cli.command.AbstractJobWatchingCommand;
import io.sealift.cli.command.JobWatcher;
import io.sealift.cli.terminal.DisplayText;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.input.DiskInput;
import io.sealift.client.input.ImportSourceDisks;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.transfer.HashedDisk;
import io.sealift.client.transfer.ImageUpload;
import io.sealift.client.transfer.TransferProgressPrinter;
import io.sealift.client.transfer.TransferRefusedException;
import io.sealift.client.trust.PublisherSigningKey;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.AccountApi;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.JobApi.JobWait;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.TransferApi;
import io.sealift.protocol.api.VersionJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image import}: creates an image in a region from disk image files. */
@Command(
    name = "import",
    description = {
      "Import a disk image file, a block device or standard input as the next version of its name.",
      "Nothing changes if the newest version has the same digest, or if a URL has an older version."
          + " If only other regions have that version, the import fills it in this region, and ends"
          + " a running copy. A withdrawn build is refused. If the import stops, run the same"
          + " command again to continue."
    })
public final class ImageImportCommand extends AbstractJobWatchingCommand {
  /**
   * How long to wait for another client's import job before retrying the import request. The wait
   * is a full second, because each retry writes a journal record.
   */
  private static final JobWait RETRY_WAIT = new JobWait(Optional.of(1000));

  @Parameters(
      paramLabel = "FILE",
      description = {
        "A URL, a file, a block device, or - for standard input. The formats are raw, qcow2, vmdk,"
            + " vhd, vhdx, vdi and OVA, also compressed as gz, xz, zst or bz2. An ISO image or a"
            + " tar archive of files is imported as it is.",
        "nbd+unix:///EXPORT?socket=PATH reads a snapshot of a running VM.",
        "It is the system disk. An OVA gives all its disks."
      })
  private String argument = "";

  @Mixin private ImportOptions options = new ImportOptions();

  @Option(
      names = "--wait",
      description = "With a replication rule, wait until all required regions have the version.")
  private boolean wait;

  @Option(
      names = "--sign",
      paramLabel = "KEY",
      description =
          "Sign the version with this SSH key, for hosts and rules with --trust. For a key in"
              + " ssh-agent, name its .pub file.",
      converter = PathConverter.Unrestricted.class)
  private @Nullable Path keyFile;

  @Option(
      names = "--allow",
      paramLabel = "CHECK",
      split = ",",
      description =
          "Accept a disk that fails this check: truncated, damaged, unclean, empty, kind, disks,"
              + " architecture or firmware. The next version may then have the same defect.")
  private Set<DiskCheck> allowed = EnumSet.noneOf(DiskCheck.class);

  @Option(names = "--force", description = "Accept a disk that fails any check; prefer --allow.")
  private boolean force;

  @Mixin private ImportFileOptions fileOptions;

  @Mixin private DownloadOptions downloadOptions = new DownloadOptions();

  @Mixin private ConnectionsOption connections = new ConnectionsOption();

  private Optional<ImportSigner> signer = Optional.empty();

  /**
   * Creates the command.
   *
   * @param geometry returns the block and segment sizes for a disk size in bytes
   */
  public ImageImportCommand(LongFunction<SnapshotGeometry> geometry) {
    this.fileOptions = new ImportFileOptions(geometry);
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    DiskInput input = DiskInput.parse(argument, "FILE");
    fileOptions.check(input);
    if (force) {
      allowed = EnumSet.allOf(DiskCheck.class);
    } else if (fileOptions.allowsTruncated()) {
      allowed.add(DiskCheck.TRUNCATED);
    }
    if (keyFile != null) {
      signer = Optional.of(openSigner(client, keyFile));
    }
    if (wait
        && client
            .call(AccountApi.GET_SESSION)
            .scope()
            .filter(scope -> scope.allow() == KeyPermission.SEED)
            .isPresent()) {
      throw CommandFailure.usage("--wait: a seed key cannot see releases; leave the option out");
    }
    ImportResult result;
    try (ImportInput importInput =
        downloadOptions.resolve(
            input, environment(), () -> fileOptions.downloadDirectory(environment()), messages())) {
      ImportRequest request =
          options
              .request(client, input)
              .withImportedFrom(
                  importInput.describe(fileOptions.format(), fileOptions.dataDisks()));
      result = importFile(client, importInput, request);
    }
    Map<String, Object> release = Map.of();
    Map<String, Object> laggingSites = Map.of();
    try {
      if (wait) {
        VersionJson version = awaitRelease(client, result);
        release = Map.of("state", version.state(), "regions", version.regions());
        laggingSites = siteSync().awaitRelease(result.name(), version);
      } else {
        siteSync().await();
      }
    } finally {
      commandOutput.result(result, release, laggingSites);
    }
  }

  /**
   * Validates the request, fetches and hashes the file, creates the import, and uploads. A repeated
   * run skips the work that is done.
   */
  private ImportResult importFile(ApiClient client, ImportInput input, ImportRequest initialRequest)
      throws IOException, InterruptedException, CommandFailure {
    // Reading the disks may take long, so bad options are refused first.
    ImportAnswer checkResponse =
        client.call(
            TransferApi.CHECK_IMPORT,
            initialRequest.withImportedFrom(
                initialRequest.importedFrom().map(ImportedFrom::withoutChecksum)));
    ImportRequest request =
        initialRequest.withBaseId(
            options.baseId(
                client,
                initialRequest.region(),
                !checkResponse.unfinished().isEmpty(),
                this::printNote));
    if (input.isCheckedDownload() && fileOptions.dataDisks().isEmpty()) {
      ImportRequest requestWithoutDisks = request.withDigest(input.cachedDigest(request));
      // Skip the download if the cluster has this image, unless we must hash the file to sign it.
      if (signer.isEmpty() || signer.get().hasSigned(requestWithoutDisks)) {
        ImportAnswer response = submitImport(client, requestWithoutDisks);
        if (response.imageId().isPresent()) {
          return finishWithoutUpload(client, request, response);
        }
      }
    }
    // A disk whose predecessor was cut off is judged later, by how much it lacks.
    boolean mayBeTruncated =
        allowed.contains(DiskCheck.TRUNCATED)
            || checkResponse.allowedDefects().orElse(List.of()).stream()
                .anyMatch(defect -> defect.check() == DiskCheck.TRUNCATED);
    try (ImportSourceDisks source = fetch(input, mayBeTruncated)) {
      List<HashedDisk> disks;
      try (ProgressDisplay display = progress()) {
        disks = fileOptions.hash(source, display, this::printNote);
      }
      request = request.withDisks(disks.stream().map(HashedDisk::description).toList());
      ImportDiskChecks checks = new ImportDiskChecks(source.disks(), checkResponse, allowed);
      checks.requireNoDefects(client, request);
      request =
          BootOptions.withFindings(
              request, checks.withFirmware(source.declaredFindings()), messages());
      request = checks.withFindings(request);

      ImportAnswer response =
          signer.isEmpty()
              ? submitImport(client, request)
              : signer.get().send(request, signed -> submitImport(client, signed));
      if (response.outcome() == Outcome.NEW_VERSION) {
        checks.explain(request, messages());
        checks.warnIfCostly(request, response, messages());
      }
      ImportResult result;
      if (response.transfer().isEmpty()) {
        result = finishWithoutUpload(client, request, response);
        input.cacheDigest(request, request.build().digest());
      } else {
        result = upload(client, disks, response);
      }
      input.deleteDownload();
      return result;
    } catch (ImageRefusedException e) {
      throw input.handleRefusal(CommandFailure.refused(String.valueOf(e.getMessage()), e));
    }
  }

  private ImportSourceDisks fetch(ImportInput input, boolean mayBeTruncated)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress()) {
      input.fetch(display);
    } catch (IOException | InterruptedException | CommandFailure e) {
      if (input.hasDownloaded()) {
        markResumable();
      }
      throw e;
    }
    try (ProgressDisplay display = progress()) {
      return fileOptions.open(input, mayBeTruncated, input(), display, messages());
    }
  }

  /**
   * Sends the import request. Waits and retries while another client is importing the same disks.
   */
  private ImportAnswer submitImport(ApiClient client, ImportRequest request)
      throws IOException, InterruptedException {
    ApiClient retryingClient = client.withTimeout(JobWatcher.START_TIMEOUT);
    while (true) {
      try {
        ImportAnswer response = retryingClient.call(TransferApi.CREATE_IMPORT, request);
        waitReasons().set("");

        new ImportMessages(response, request, hints()).decisionLines().forEach(this::printNote);
        if (wait) {
          // The progress of each region says this in more detail.
          commandOutput.omitConsequences(Consequence.Kind.COPIES_START);
        }
        printConsequences();
        return response;
      } catch (RestFailure e) {
        if (!e.is(RefusalReason.IMPORT_RUNNING)) {
          throw e;
        }
        waitReasons().print("waiting while job %s imports the same disks".formatted(e.jobId()));
        retryingClient.call(JobApi.GET_JOB.of(e.jobId()), RETRY_WAIT);
      }
    }
  }

  /**
   * Finishes an import that needs no upload, because its content equals an existing version. If the
   * region lacks that version, waits for the copy job that the coordinator has started.
   */
  private ImportResult finishWithoutUpload(
      ApiClient client, ImportRequest request, ImportAnswer response)
      throws IOException, InterruptedException, CommandFailure {
    ClusterAndAccount cluster =
        ClusterAndAccount.announce(client, describeClusterSource(), this::printNote);
    ImportMessages messages = new ImportMessages(response, request, hints());
    if (response.jobId().isPresent()) {
      String jobId = response.jobId().get().value();
      JobJson job = follow(client, jobId, request.region()::equals);
      clearEarlyExitHint();
      ExitCode exitCode = printResult(job, jobId);
      String source = job.sourceRegion().map(RegionId::value).orElseThrow();
      if (exitCode != ExitCode.DONE) {
        throw new CommandFailure(
            exitCode,
            "%s has this content, but could not be copied from region %s"
                .formatted(messages.version(), source));
      }
      printNote("copied %s from region %s".formatted(messages.version(), source));
    }
    ImageJson image = client.call(ImageApi.GET_IMAGE.of(response.imageId().orElseThrow()));
    printId(image.imageId());
    printNote(messages.upToDateMessage(image));
    return ImportResult.of(image, cluster, 0, response);
  }

  /** Uploads the missing segments, and waits for the import job to end. */
  private ImportResult upload(ApiClient client, List<HashedDisk> disks, ImportAnswer response)
      throws IOException, InterruptedException, CommandFailure {
    markResumable();
    ClusterAndAccount cluster =
        ClusterAndAccount.announce(client, describeClusterSource(), this::printNote);
    long startNanos = System.nanoTime();
    ImageUpload upload =
        new ImageUpload(
            disks, connections.count, ApiClient.JOB_TIMEOUT, options.transfer(response));
    JobJson job =
        runToEnd(
            new ImportJobRunner(client, response.jobId().orElseThrow().value(), hints()),
            upload,
            response.outcome() == Outcome.CONTINUES);
    clearEarlyExitHint();
    ExitCode exitCode = JobWatcher.exitCode(job);
    if (exitCode != ExitCode.DONE) {
      throw new CommandFailure(
          exitCode,
          "import %s: %s"
              .formatted(
                  DisplayText.constant(job.state()),
                  JobWatcher.failure(job).orElse("no reason given")));
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    ImageJson image = client.call(ImageApi.GET_IMAGE.of(response.imageId().orElseThrow()));
    String version = ImageNames.version(image);
    // A user may have withdrawn the version while its import ran.
    if (image.withdrawn()) {
      throw CommandFailure.refused(
          "%s is imported, but was withdrawn meanwhile; to allow it again: %s"
              .formatted(version, hints().command("image release", version)));
    }
    printId(image.imageId());
    long sizeBytes = disks.stream().mapToLong(disk -> disk.description().sizeBytes()).sum();
    printNote(
        "Imported as %s: %ssent %s"
            .formatted(
                version,
                // With --wait, omit the disk size: the progress lines that follow show a different,
                // smaller size.
                wait && isInteractive()
                    ? ""
                    : "size %s, ".formatted(QuantityFormat.bytes(sizeBytes)),
                QuantityFormat.bytesAtRate(upload.sentBytes(), elapsed)));
    if (image.version() == 1 && response.outcome() != Outcome.FILLS) {
      suggest("copy it", "image copy", image.name(), "--to", "REGION");
    }
    return ImportResult.of(image, cluster, upload.sentBytes(), response);
  }

  /**
   * Uploads the disks, and returns the import job once it has ended. Cancels the job after a
   * permanent error.
   *
   * @param isJoined whether another run has started the job, and may still be uploading
   */
  private JobJson runToEnd(ImportJobRunner runner, ImageUpload upload, boolean isJoined)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress()) {
      JobJson endedJob =
          runner.run(
              upload,
              new TransferProgressPrinter(display, "import", () -> "sending", this::printNote),
              waitReasons());
      display.remove("import");
      return endedJob;
    } catch (IOException e) {
      boolean isTransient =
          !(e instanceof LocalFileException
              || e instanceof TransferRefusedException
              || (e instanceof RestFailure refusal && refusal.isClientError()));
      if (isTransient) {
        throw e;
      }
      clearEarlyExitHint();
      // After a local file error, do not cancel a job that another client has started and may still
      // be uploading to.
      String outcome =
          isJoined && e instanceof LocalFileException ? runner.cancelHint() : runner.cancel();
      throw CommandFailure.failed("%s; %s".formatted(e.getMessage(), outcome), e);
    }
  }

  /** Prints the image id: with a caption on a terminal, and bare for scripts. */
  private void printId(ImageId image) {
    commandOutput.line((printsResultOnTerminal() ? "Image id: " : "") + image);
  }

  private VersionJson awaitRelease(ApiClient client, ImportResult result)
      throws IOException, InterruptedException, CommandFailure {
    String name = result.name();
    setEarlyExitHint("the copies go on; see: " + hints().command("image list", name));

    try (ProgressDisplay display = progress()) {
      return new VersionReleaseWatcher(
              client, name, result.version(), display, this::printNote, waitReasons(), hints())
          .await();
    } catch (CommandFailure e) {
      clearEarlyExitHint(); // The failure names its own remedy, and maybe no copy goes on.
      throw e;
    }
  }

  private ImportSigner openSigner(ApiClient client, Path file)
      throws IOException, InterruptedException, CommandFailure {
    PublisherSigningKey key = PublisherSigningKey.open(file, environment());
    return new ImportSigner(client, siteRouter(client).account(), key, messages());
  }
}
