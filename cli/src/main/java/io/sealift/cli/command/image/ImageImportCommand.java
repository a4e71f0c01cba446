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
import io.sealift.client.transfer.TransferRefusedException;
import io.sealift.client.trust.PublisherSigningKey;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.AccountApi;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
      "If the newest version has the same digest, nothing changes. If only other regions have that"
          + " version, the import fills it in this region, and ends a running copy. A withdrawn"
          + " build is refused. If the import stops, run the same command again to continue."
    })
public final class ImageImportCommand extends AbstractJobWatchingCommand {
  /**
   * How long to wait for another client's import job before retrying the import request. The wait
   * is a full second, because each retry writes a journal record.
   */
  private static final JobWait UNTIL_NEXT_QUESTION = new JobWait(Optional.of(1000));

  @Parameters(
      paramLabel = "FILE",
      description = {
        "A URL, a file, a block device, or - for standard input. The formats are raw, qcow2, vmdk,"
            + " vhd, vhdx, vdi and OVA, also compressed as gz, xz, zst or bz2.",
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
      names = "--force",
      description =
          "Also if the disk is cut off, was not shut down, or is of another kind than the version"
              + " before.")
  private boolean force;

  @Mixin private ImportFileOptions files;

  @Mixin private DownloadOptions sourceOptions = new DownloadOptions();

  @Mixin private ConnectionsOption connections = new ConnectionsOption();

  private Optional<ImportSigner> signing = Optional.empty();

  /**
   * Creates the command.
   *
   * @param geometry returns the block and segment sizes for a disk size in bytes
   */
  public ImageImportCommand(LongFunction<SnapshotGeometry> geometry) {
    this.files = new ImportFileOptions(geometry);
  }

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    DiskInput given = DiskInput.parse(argument, "FILE");
    files.check(given);
    files.allowsTruncated |= force;
    if (keyFile != null) {
      signing = Optional.of(signer(client, keyFile));
    }
    if (wait
        && client
            .call(AccountApi.GET_SESSION)
            .scope()
            .filter(scope -> scope.allow().is(KeyPermission.SEED))
            .isPresent()) {
      throw CommandFailure.usage("--wait: a seed key cannot see releases; leave the option out");
    }
    ImportResult result;
    try (ImportInput origin =
        sourceOptions.resolve(
            given, environment(), () -> files.downloads(environment()), notes())) {
      ImportRequest request =
          options
              .request(client, given)
              .withImportedFrom(origin.describe(files.format(), files.dataDisks()));
      result = importFile(client, origin, request);
    }
    Map<String, Object> release = Map.of();
    Map<String, Object> laggingSites = Map.of();
    try {
      if (wait) {
        VersionJson version = awaitRelease(client, result);
        release = Map.of("state", version.state(), "regions", version.regions());
        laggingSites = sites().awaitRelease(result.name(), version);
      } else {
        sites().await();
      }
    } finally {
      printout.result(result, release, laggingSites);
    }
  }

  /**
   * Validates the request, fetches and hashes the file, creates the import, and uploads. A repeated
   * run skips the work that is done.
   */
  private ImportResult importFile(ApiClient client, ImportInput origin, ImportRequest typed)
      throws IOException, InterruptedException, CommandFailure {
    // Reading the disks may take long, so bad options are refused first.
    ImportAnswer check =
        client.call(
            TransferApi.CHECK_IMPORT,
            typed.withImportedFrom(typed.importedFrom().map(ImportedFrom::withoutChecksum)));
    ImportRequest request =
        typed.withBaseId(
            options.baseId(client, typed.region(), !check.unfinished().isEmpty(), this::note));
    if (origin.isCheckedDownload() && files.dataDisks().isEmpty()) {
      ImportRequest unread = request.withDigest(origin.rememberedDigest(request));
      // Skip the download if the cluster has this image, unless we must hash the file to sign it.
      if (signing.isEmpty() || signing.get().hasSigned(unread)) {
        ImportAnswer answer = ask(client, unread);
        if (answer.imageId().isPresent()) {
          return unchanged(client, request, answer);
        }
      }
    }
    try (ImportSourceDisks source = fetch(origin)) {
      origin.requireUnchanged();
      List<HashedDisk> disks;
      try (ProgressDisplay display = progress()) {
        disks = files.hash(source, display, this::note);
      }
      request = request.withDisks(disks.stream().map(HashedDisk::description).toList());
      ImportDiskChecks checks = new ImportDiskChecks(source.disks());
      if (!force) {
        checks.requireSound(client, request, files.allowsTruncated);
      }
      request = BootOptions.withFindings(request, source.findings(), notes());
      if (check.comparesDisks().orElse(false)) {
        request =
            checks.withFindings(request).withForce(force ? Optional.of(true) : Optional.empty());
      } else {
        note("the head office needs an upgrade to compare the disk with the version before");
      }

      ImportAnswer answer =
          signing.isEmpty()
              ? ask(client, request)
              : signing.get().send(request, signed -> ask(client, signed));
      if (answer.outcome().is(Outcome.NEW_VERSION)) {
        checks.explainCost(request, answer, notes());
      }
      ImportResult result;
      if (answer.transfer().isEmpty()) {
        result = unchanged(client, request, answer);
        origin.rememberDigest(request, result.digest());
      } else {
        result = upload(client, disks, answer);
      }
      origin.imported();
      return result;
    } catch (ImageRefusedException e) {
      throw origin.refused(CommandFailure.refused(String.valueOf(e.getMessage()), e));
    }
  }

  private ImportSourceDisks fetch(ImportInput origin)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress()) {
      origin.fetch(display);
    } catch (IOException | InterruptedException | CommandFailure e) {
      if (origin.hasDownloaded()) {
        resumable();
      }
      throw e;
    }
    try (ProgressDisplay display = progress()) {
      return files.open(origin, input(), display, notes());
    }
  }

  /**
   * Sends the import request. Waits and retries while another client is importing the same disks.
   */
  private ImportAnswer ask(ApiClient client, ImportRequest request)
      throws IOException, InterruptedException {
    ApiClient patient = client.withTimeout(JobWatcher.START_TIMEOUT);
    while (true) {
      try {
        ImportAnswer answer = patient.call(TransferApi.CREATE_IMPORT, request);
        waits().set("");

        new ImportMessages(answer, request, program()).ofDecision().forEach(this::note);
        return answer;
      } catch (RestFailure e) {
        if (!e.is(RefusalReason.IMPORT_RUNNING)) {
          throw e;
        }
        waits().print("waiting while job %s imports the same disks".formatted(e.jobId()));
        patient.call(JobApi.GET_JOB.of(e.jobId()), UNTIL_NEXT_QUESTION);
      }
    }
  }

  /**
   * Finishes an import that needs no upload, because its content equals an existing version. If the
   * region lacks that version, waits for the copy job that the coordinator has started.
   */
  private ImportResult unchanged(ApiClient client, ImportRequest request, ImportAnswer answer)
      throws IOException, InterruptedException, CommandFailure {
    ClusterAndAccount cluster = ClusterAndAccount.announce(client, clusterSource(), this::note);
    ImportMessages notes = new ImportMessages(answer, request, program());
    if (answer.jobId().isPresent()) {
      String jobId = answer.jobId().get().value();
      JobJson job = follow(client, jobId, request.region()::equals);
      notResumable();
      ExitCode end = printEnd(job, jobId);
      String source = job.sourceRegion().map(RegionId::value).orElseThrow();
      if (end != ExitCode.DONE) {
        throw new CommandFailure(
            end,
            "%s has this content, but could not be copied from region %s"
                .formatted(notes.version(), source));
      }
      note("copied %s from region %s".formatted(notes.version(), source));
    }
    ImageJson image = client.call(ImageApi.GET_IMAGE.of(answer.imageId().orElseThrow()));
    printId(image.imageId());
    note(notes.ofUnchanged(image));
    return ImportResult.of(image, cluster, 0, true);
  }

  /** Uploads the missing segments, and waits for the import job to end. */
  private ImportResult upload(ApiClient client, List<HashedDisk> disks, ImportAnswer answer)
      throws IOException, InterruptedException, CommandFailure {
    resumable();
    ClusterAndAccount cluster = ClusterAndAccount.announce(client, clusterSource(), this::note);
    long started = System.nanoTime();
    ImageUpload upload =
        new ImageUpload(disks, connections.count, JobWatcher.TIMEOUT, options.transfer(answer));
    JobJson job =
        runToEnd(
            new ImportJobRunner(client, answer.jobId().orElseThrow().value(), program()),
            upload,
            answer.outcome().is(Outcome.CONTINUES));
    notResumable();
    ExitCode end = JobWatcher.exitCode(job);
    if (end != ExitCode.DONE) {
      throw new CommandFailure(
          end,
          "import %s: %s"
              .formatted(
                  DisplayText.constant(job.state()),
                  JobWatcher.failure(job).orElse("no reason given")));
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - started);
    ImageJson image = client.call(ImageApi.GET_IMAGE.of(answer.imageId().orElseThrow()));
    String version = ImageNames.version(image);
    // A user may have withdrawn the version while its import ran.
    if (image.withdrawn().orElse(false)) {
      throw CommandFailure.refused(
          "%s is imported, but was withdrawn meanwhile; to allow it again: %s"
              .formatted(version, program().command("image release", version)));
    }
    printId(image.imageId());
    long sizeBytes = disks.stream().mapToLong(disk -> disk.description().sizeBytes()).sum();
    note(
        "Imported as %s: %ssent %s"
            .formatted(
                version,
                // With --wait, omit the disk size: the progress lines that follow show a different,
                // smaller size.
                wait && isInteractive()
                    ? ""
                    : "size %s, ".formatted(QuantityFormat.bytes(sizeBytes)),
                QuantityFormat.moved(upload.sentBytes(), elapsed)));
    if (image.version() == 1 && !answer.outcome().is(Outcome.FILLS)) {
      suggest("copy it", "image copy", image.name(), "--to", "REGION");
    }
    return ImportResult.of(image, cluster, upload.sentBytes(), false);
  }

  /**
   * Uploads the disks, and returns the import job once it has ended. Cancels the job after a
   * permanent error.
   *
   * @param isJoined whether another run has started the job, and may still be uploading
   */
  private JobJson runToEnd(ImportJobRunner job, ImageUpload upload, boolean isJoined)
      throws IOException, InterruptedException, CommandFailure {
    try (ProgressDisplay display = progress()) {
      JobJson ended =
          job.run(
              upload,
              new TransferProgressPrinter(display, "import", () -> "sending", this::note),
              waits());
      display.remove("import");
      return ended;
    } catch (IOException e) {
      boolean passing =
          !(e instanceof LocalFileException
              || e instanceof TransferRefusedException
              || (e instanceof RestFailure refusal && refusal.isClientError()));
      if (passing) {
        throw e;
      }
      notResumable();
      // After a local file error, do not cancel a job that another client has started and may still
      // be uploading to.
      String end = isJoined && e instanceof LocalFileException ? job.leave() : job.cancel();
      throw CommandFailure.failed("%s; %s".formatted(e.getMessage(), end), e);
    }
  }

  /** Prints the image id: with a caption on a terminal, and bare for scripts. */
  private void printId(ImageId image) {
    printout.line((printsResultOnTerminal() ? "Image id: " : "") + image);
  }

  private VersionJson awaitRelease(ApiClient client, ImportResult result)
      throws IOException, InterruptedException, CommandFailure {
    String name = result.name();
    onEarlyEnd("the copies go on; see: " + program().command("image list", name));

    try (ProgressDisplay display = progress()) {
      return new VersionReleaseWatcher(
              client, name, result.version(), display, this::note, waits(), program())
          .await();
    } catch (CommandFailure e) {
      notResumable(); // The failure names its own remedy, and maybe no copy goes on.
      throw e;
    }
  }

  private ImportSigner signer(ApiClient client, Path file)
      throws IOException, InterruptedException, CommandFailure {
    PublisherSigningKey key = PublisherSigningKey.open(file, environment());
    return new ImportSigner(client, hostSites(client).account(), key, notes());
  }
}
