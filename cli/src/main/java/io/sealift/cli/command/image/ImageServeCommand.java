package io.sealift.cli.command.image;

import io.sealift.blocks.transfer.NativeLibraries;
import io.sealift.cli.argument.ReadableImageLookup;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.cli.command.ClientCommand;
import io.sealift.cli.command.UsageHintProvider;
import io.sealift.cli.terminal.PackageUpgradeDetector;
import io.sealift.cli.terminal.SystemdNotifier;
import io.sealift.client.ApiClient;
import io.sealift.client.ImageNames;
import io.sealift.client.RestFailure;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.client.nbd.NbdServer;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.serve.ImageNbdExports;
import io.sealift.client.site.SiteClient;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.client.trust.DigestCheck;
import io.sealift.model.ReadableTime;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageName;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code image serve}: offers images over NBD, until the process is stopped. */
@Command(
    name = "serve",
    description = {
      "Offer images to hypervisors as read-only disks over NBD.",
      "No file is written. While a copy runs, its source is read."
    })
public final class ImageServeCommand extends ClientCommand implements UsageHintProvider {
  private static final Duration UPGRADE_CHECK_INTERVAL = Duration.ofSeconds(5);

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description =
          "web serves all versions of this name, and web:7 only one. By default, all images that"
              + " you may read in the region.")
  private @Nullable String name;

  @Option(
      names = {"-r", "--region"},
      paramLabel = "REGION",
      description = "The region to read from; by default that of your access key or this machine.")
  private @Nullable String region;

  @Option(
      names = "--socket",
      required = true,
      paramLabel = "PATH",
      description = "The Unix socket to create. Only you can use it.")
  private Path socket = Path.of("");

  @Option(
      names = "--socket-group",
      paramLabel = "GROUP",
      description = "Let this group use the socket, too.")
  private @Nullable String socketGroup;

  @Override
  public List<String> usageAdvice() {
    return List.of(
        "image serve offers no URLs, only disks over NBD at --socket",
        "'image follow' keeps a platform's template up to date, and 'image export' writes a file");
  }

  @Override
  @SuppressWarnings("try") // The NBD server only has to run.
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    SiteRequestRouter sites = siteRouter(client.withTimeout(Backoff.REQUEST.maxDelay()));
    ServedScope scope = awaitScope(sites);
    String servedRegion = scope.region();
    scope.image().ifPresent(this::printVersionNotice);
    Optional<ImageJson> image = scope.image().map(ImageFound::image);
    if (name != null) {
      DigestCheck.require(name, image.orElseThrow());
    }
    String description =
        "%s in region %s"
            .formatted(image.map(this::displayName).orElse("all images"), servedRegion);
    sites
        .session()
        .keyExpiresAt()
        .ifPresent(
            at -> warn("all reads fail when the access key expires, at " + ReadableTime.utc(at)));
    try (RemoteImagePool images =
            new RemoteImagePool(
                sites,
                servedRegion,
                requested -> image.map(servedImage -> covers(servedImage, requested)).orElse(true),
                messages());
        NbdServer nbd =
            NbdServer.start(
                socket, Optional.ofNullable(socketGroup), new ImageNbdExports(images))) {
      suggest(
          "to create a disk on it",
          "disk create",
          Objects.requireNonNullElse(name, "NAME"),
          "--region",
          servedRegion,
          "--output",
          "vm1.qcow2",
          "--linked",
          socket);
      printNote("serving %s; Ctrl-C stops".formatted(description));
      List<String> addresses = addresses(image);
      commandOutput.result(Map.of("addresses", addresses));
      addresses.forEach(commandOutput::line);
      SystemdNotifier.ready("serving " + description);
      awaitStop("serving " + description);
    }
  }

  private record ServedScope(String region, Optional<ImageFound> image) {}

  /**
   * Resolves the region and image to serve. Retries until an agent or a coordinator answers,
   * because the machines of a site start in any order.
   */
  private ServedScope awaitScope(SiteRequestRouter sites)
      throws IOException, InterruptedException, CommandFailure {
    NativeLibraries.load();
    String previousLine = "";
    for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.CONNECTION);
        ;
        retries.pause()) {
      try {
        return sites.ask(
            Optional.ofNullable(region), this::resolveScope, () -> resolveScope(sites.client()));
      } catch (IOException e) {
        if (RestFailure.isFinalRefusal(e)) {
          throw e;
        }
        String line = "waiting to start: " + FailureClassifier.message(e);
        if (!line.equals(previousLine)) {
          warn(line);
          SystemdNotifier.status(line);
        }
        previousLine = line;
      }
    }
  }

  private ServedScope resolveScope(SiteClient site) throws IOException, InterruptedException {
    return name == null
        ? new ServedScope(site.check(), Optional.empty())
        : new ServedScope(site.region(), Optional.of(site.findReadable(name)));
  }

  /**
   * Resolves the region and image through the coordinator, and fails early if nothing could be
   * served.
   */
  private ServedScope resolveScope(ApiClient client)
      throws IOException, InterruptedException, CommandFailure {
    if (name == null) {
      String servedRegion = RegionResolver.choose(client, Optional.ofNullable(region));
      RegionResolver.requireInScope(client, servedRegion);
      return new ServedScope(servedRegion, Optional.empty());
    }
    if (region != null) {
      RegionResolver.requireKnown(client, region);
    }
    ImageFound lookup =
        ReadableImageLookup.find(
            client, name, RegionResolver.forReading(client, Optional.ofNullable(region), name));
    return new ServedScope(lookup.image().region().value(), Optional.of(lookup));
  }

  /**
   * Whether the image that an NBD client requests ({@code requested}) is covered by the NAME
   * argument, which resolved to {@code servedImage} at startup. If NAME includes a digest, the
   * digests must match, too.
   */
  private boolean covers(ImageJson servedImage, ImageJson requested) {
    boolean isPinned = ImageName.parse(String.valueOf(name)).flatMap(ImageName::digest).isPresent();
    return displayName(servedImage).equals(displayName(requested))
        && (!isPinned || servedImage.digest().equals(requested.digest()));
  }

  /**
   * Returns the image's display name: {@code web:7}, or just {@code web} if all versions are
   * served.
   */
  private String displayName(ImageJson image) {
    return followsReleases(image) ? ImageNames.name(image) : ImageNames.version(image);
  }

  private boolean followsReleases(ImageJson image) {
    String reference = String.valueOf(name).replaceFirst(":latest$", "");
    return reference.substring(reference.indexOf('/') + 1).equals(image.name());
  }

  private List<String> addresses(Optional<ImageJson> image) {
    return image.map(ImageNbdExports::namesOf).orElse(List.of("")).stream()
        .map(export -> new NbdAddress(export, socket.toAbsolutePath()).toString())
        .toList();
  }

  /**
   * Blocks until a signal interrupts this thread. If the Sealift package is upgraded meanwhile,
   * reports that the server needs a restart.
   */
  private void awaitStop(String status) {
    try {
      String previousLine = status;
      while (true) {
        Thread.sleep(UPGRADE_CHECK_INTERVAL.toMillis());
        String line =
            PackageUpgradeDetector.hasReplacedThisProgram()
                ? "%s to run the installed program; still %s with release %s"
                    .formatted(
                        PackageUpgradeDetector.NEEDS_RESTART,
                        status,
                        ProgramRelease.CURRENT.version())
                : status;
        if (!line.equals(previousLine)) {
          reportStatus(line);
        }
        previousLine = line;
      }
    } catch (InterruptedException e) {
      printNote("stopped");
    }
  }

  private void reportStatus(String line) {
    printNote(line);
    try {
      SystemdNotifier.status(line);
    } catch (IllegalStateException e) {
      // Only warn: a failed status update to systemd must not stop the server that VMs read from.
      warn(String.valueOf(e.getMessage()));
    }
  }
}
