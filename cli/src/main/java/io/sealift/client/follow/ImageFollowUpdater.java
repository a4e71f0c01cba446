package io.sealift.client.follow;

import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.HostName;
import io.sealift.client.RestFailure;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteImageCatalog;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.digest.Hashes;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SignatureJson;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.view.SiteImage;
import io.sealift.protocol.view.VacantName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one pass of {@code image follow}, which updates the host's template to the latest version.
 * Saves its result for the next pass, and reports it to the head office. Not thread-safe.
 */
public record ImageFollowUpdater(
    TemplateDiskCache cache,
    VmTemplatePlatform platform,
    Cluster cluster,
    RollbackGuard rollbackGuard,
    Host host,
    UserMessages messages) {
  /** The site that stores the image, and the head office that gets the result. */
  public interface Cluster extends TemplateReconciler.ImageSource, LastFollowResult.Reporter {}

  /**
   * The machine that runs the pass.
   *
   * @param matchesTimer whether its timer has exactly the settings of this pass
   * @param byTimer false if a user has typed the command
   * @param byPattern whether the pass is one of several that a {@link PatternPass} makes
   */
  public record Host(
      String name,
      InstantSource clock,
      boolean hasTimer,
      boolean matchesTimer,
      boolean byTimer,
      boolean byPattern) {
    public HostReport report(
        ImageFollowConfig config, Optional<Integer> version, Optional<String> error) {
      return new HostReport(
          config.image(),
          config.region(),
          name,
          config.id(),
          hasTimer,
          version,
          error,
          Optional.of(ProgramRelease.CURRENT));
    }

    /**
     * Whether to check the platform: in each manual run, and in the timer's first run, because
     * systemd uses another environment and other limits.
     */
    boolean mustCheckPlatform(Optional<LastFollowResult> lastResult) {
      return !byTimer || lastResult.filter(LastFollowResult::byTimer).isEmpty();
    }

    public static Host local(ImageFollowConfig config, boolean byTimer) throws IOException {
      List<ImageFollowConfig> entries = SystemdFollowTimers.entriesFor(config.image());
      boolean hasTimer =
          SystemdFollowTimers.isInstalled(config)
              || entries.stream().anyMatch(entry -> entry.id().equals(config.id()));
      return new Host(
          thisHost(),
          InstantSource.system(),
          hasTimer,
          entries.contains(config),
          byTimer,
          config.pattern().isPresent());
    }
  }

  static String thisHost() throws IOException {
    return HostName.read().orElse("unknown");
  }

  /**
   * Saves and reports the failure of a timer's run that ended before its pass, for example because
   * its hook or its trust file was refused. The host keeps the version that it has.
   */
  public static void reportRefusal(
      ImageFollowConfig config,
      Path directory,
      Exception failure,
      ApiClient client,
      UserMessages messages)
      throws IOException, InterruptedException {
    Optional<LastFollowResult> lastResult = LastFollowResult.read(directory);
    Host host = Host.local(config, true);
    HostReport report =
        host.report(
            config,
            lastResult.flatMap(result -> result.report().version()),
            Optional.of(TextSanitizer.of(FailureClassifier.message(failure))));
    Instant now = host.clock().instant();
    // This counts neither as a failure nor as a timer's pass. So the first run after the repair
    // does not wait for a backoff, and checks the platform.
    LastFollowResult.after(lastResult, report, now, Optional.empty(), false, false)
        .saveAndReport(
            directory,
            hostReport -> FollowedImageDownloader.send(client, hostReport),
            now,
            messages);
  }

  /**
   * Updates the template once, and reports the result. A run from the systemd timer skips the
   * update during the backoff after a failure.
   */
  public HostReport run() throws IOException, InterruptedException, CommandFailure {
    Optional<LastFollowResult> lastResult = LastFollowResult.read(cache.directory());
    Optional<String> changeToken = latestChangeToken();
    Optional<Duration> backoff =
        host.byTimer()
            ? lastResult.flatMap(result -> result.remainingBackoff(changeToken, now()))
            : Optional.empty();
    if (backoff.isPresent()) {
      return handleBackoff(lastResult.orElseThrow(), backoff.get());
    }
    TemplateReconciler reconciler =
        new TemplateReconciler(
            cache, platform, lastResult.flatMap(result -> result.report().version()), messages);
    try {
      if (!host.byPattern() && host.mustCheckPlatform(lastResult)) {
        platform.check();
      }
      reconciler.run(cluster, rollbackGuard);
    } catch (OutdatedVersionException e) {
      // The site has served an outdated version. Always report that to the head office, because it
      // may be a rollback attack.
      var _ =
          report(
              lastResult,
              changeToken,
              reconciler,
              Optional.of(TextSanitizer.of(FailureClassifier.message(e))));
      throw withAcceptOlderHint(e);
    } catch (IOException | CommandFailure e) {
      if (e instanceof UnfitImageException && host.byPattern() && reconciler.version().isEmpty()) {
        throw e; // The pattern skips this image, which is no failure of the host.
      }
      // Report the failure to the head office, unless the options differ from the installed
      // timer's, or this first run may just have a typo: a report would register the host there.
      // A failure of a pilot version always counts, because it must hold the release.
      if (host.hasTimer()
          ? host.matchesTimer()
          : lastResult.isPresent()
              || reconciler.hasTriedPilotVersion()
              || e instanceof InsufficientSpaceException
              || e instanceof UntrustedImageException
              || host.byPattern()) {
        var _ =
            report(
                lastResult,
                changeToken,
                reconciler,
                Optional.of(TextSanitizer.of(FailureClassifier.message(e))));
      }
      if (e instanceof InsufficientSpaceException || e instanceof UnfitImageException) {
        throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
    return report(lastResult, changeToken, reconciler, Optional.empty());
  }

  private CommandFailure withAcceptOlderHint(OutdatedVersionException e) {
    Object[] arguments =
        Stream.concat(cache.config().arguments().stream(), Stream.of("--once", "--accept-older"))
            .toArray();
    return CommandFailure.refused(String.valueOf(e.getMessage()), e)
        .with(
            Remedy.of(
                "only if the head office shows the same as the site, on the host",
                "image follow",
                arguments));
  }

  /**
   * Handles a run that is skipped because of backoff: reports the previous run's result again, and
   * throws if that run failed.
   */
  private HostReport handleBackoff(LastFollowResult lastResult, Duration backoff)
      throws InterruptedException, CommandFailure {
    lastResult.saveAndReport(cache.directory(), cluster, now(), messages);
    if (lastResult.report().error().isEmpty()) {
      return lastResult.report();
    }
    ImageFollowConfig config = cache.config();
    throw CommandFailure.failed(
            "the timer waits for %s, because its last pass has failed: %s"
                .formatted(
                    QuantityFormat.duration(backoff.toSeconds()),
                    lastResult.report().error().get()))
        .with(Remedy.of("to try now", "image follow", config.identifyingArgumentsWith("--once")));
  }

  private HostReport report(
      Optional<LastFollowResult> lastResult,
      Optional<String> changeToken,
      TemplateReconciler reconciler,
      Optional<String> error)
      throws InterruptedException {
    HostReport report = host.report(cache.config(), reconciler.version(), error);
    LastFollowResult.after(
            lastResult,
            report,
            now(),
            changeToken,
            error.isPresent() || reconciler.removalFailed(),
            host.byTimer())
        .saveAndReport(cache.directory(), cluster, now(), messages);
    return report;
  }

  private Instant now() {
    return host.clock().instant();
  }

  /**
   * Returns a change token for the latest version, like an ETag. The token changes with each
   * release, rollback, deletion and new signature. Empty if the site knows no decision.
   */
  private Optional<String> latestChangeToken() throws InterruptedException {
    try {
      return changeToken(cluster.catalog(), cache.config().image());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the token of {@link #latestChangeToken} for an image in a catalogue. That of a pattern
   * covers all of its names.
   */
  static Optional<String> changeToken(SiteImageCatalog catalog, String image) {
    Optional<ImagePattern> pattern = ImagePattern.parse(image);
    if (pattern.isPresent()) {
      List<String> tokens =
          Stream.concat(
                  pattern.get().namesIn(catalog).stream(), pattern.get().vacantNamesIn(catalog))
              .distinct()
              .sorted()
              .map(name -> name + changeToken(catalog, name).orElse(""))
              .toList();
      return Optional.of(Hashes.sha256Hex(ApiJson.line(tokens).getBytes(StandardCharsets.UTF_8)));
    }
    Optional<VacantName> vacant = catalog.findVacant(image);
    if (vacant.isPresent()) {
      return vacant.map(ApiJson::line);
    }
    try {
      SiteImage latest = catalog.find(image);
      return latest
          .history()
          .map(history ->
              ApiJson.line(
                  List.of(
                      latest.image().version(),
                      latest.image().digest(),
                      history.stamp(),
                      latest.image().signatures().orElse(List.of()).stream()
                          .map(SignatureJson::signer)
                          .toList())));
    } catch (RestFailure e) {
      return Optional.empty();
    }
  }
}
