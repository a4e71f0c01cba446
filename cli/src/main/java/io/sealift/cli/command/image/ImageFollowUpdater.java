package io.sealift.cli.command.image;

import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.client.HostName;
import io.sealift.client.follow.ImageFollowConfig;
import io.sealift.client.follow.InsufficientSpaceException;
import io.sealift.client.follow.LastFollowResult;
import io.sealift.client.follow.OutdatedVersionException;
import io.sealift.client.follow.RollbackGuard;
import io.sealift.client.follow.SystemdFollowTimers;
import io.sealift.client.follow.TemplateDiskCache;
import io.sealift.client.follow.TemplateReconciler;
import io.sealift.client.follow.VmTemplatePlatform;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.TextSanitizer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs one pass of {@code image follow}, which updates the host's template to the latest version.
 * Saves its result for the next pass, and reports it to the head office. Not thread-safe.
 *
 * @param byTimer false if a user has typed the command
 */
record ImageFollowUpdater(
    TemplateDiskCache cache,
    VmTemplatePlatform platform,
    FollowedImageDownloader region,
    RollbackGuard seen,
    boolean byTimer,
    UserMessages notes) {
  static String thisHost() throws IOException {
    return HostName.read().orElse("unknown");
  }

  /**
   * Updates the template once, and reports the result. A run from the systemd timer skips the
   * update during the backoff after a failure.
   */
  HostReport run() throws IOException, InterruptedException, CommandFailure {
    Optional<LastFollowResult> last = LastFollowResult.read(cache.directory());
    Optional<String> wanted = region.wanted();
    Optional<Duration> wait =
        byTimer
            ? last.flatMap(pass -> pass.remainingBackoff(wanted, Instant.now()))
            : Optional.empty();
    if (wait.isPresent()) {
      return waiting(last.orElseThrow(), wait.get());
    }
    TemplateReconciler pass =
        new TemplateReconciler(cache, platform, last.flatMap(it -> it.report().version()), notes);
    try {
      // Check the hypervisor platform in each manual run, and in the systemd timer's first run,
      // because systemd uses another environment and other limits.
      if (!byTimer || last.filter(LastFollowResult::byTimer).isEmpty()) {
        platform.check();
      }
      pass.run(region, seen);
    } catch (OutdatedVersionException e) {
      // The site has served an outdated version. Always report that to the head office, because it
      // may be a rollback attack.
      var unused =
          report(last, wanted, pass, Optional.of(TextSanitizer.of(CommandErrorHandler.message(e))));
      throw withWayOut(e);
    } catch (IOException | CommandFailure e) {
      // Report the failure to the head office, unless the options differ from the installed
      // timer's, or this first run may just have a typo: a report would register the host there.
      // A failure of a pilot version always counts, because it must hold the release.
      boolean hasTimer = SystemdFollowTimers.has(cache.entry());
      if (hasTimer
          ? SystemdFollowTimers.repeats(cache.entry())
          : last.isPresent()
              || pass.hasTriedPilotVersion()
              || e instanceof InsufficientSpaceException
              || e instanceof UntrustedImageException) {
        var unused =
            report(
                last, wanted, pass, Optional.of(TextSanitizer.of(CommandErrorHandler.message(e))));
      }
      if (e instanceof InsufficientSpaceException) {
        throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
    return report(last, wanted, pass, Optional.empty());
  }

  private CommandFailure withWayOut(OutdatedVersionException e) {
    Object[] arguments =
        Stream.concat(
                FollowOptions.arguments(cache.entry()).stream(),
                Stream.of("--once", "--accept-older"))
            .toArray();
    return CommandFailure.refused(String.valueOf(e.getMessage()), e)
        .with(
            Remedy.of(
                "only if the head office lists the offered version as the latest, on the host",
                "image follow",
                arguments));
  }

  /**
   * Handles a run that is skipped because of backoff: reports the previous run's result again, and
   * throws if that run failed.
   */
  private HostReport waiting(LastFollowResult last, Duration wait)
      throws InterruptedException, CommandFailure {
    last.saveAndReport(cache.directory(), region.sites(), notes);
    if (last.report().error().isEmpty()) {
      return last.report();
    }
    ImageFollowConfig entry = cache.entry();
    throw CommandFailure.failed(
            "the timer waits for %s, because its last pass has failed: %s"
                .formatted(QuantityFormat.duration(wait.toSeconds()), last.report().error().get()))
        .with(Remedy.of("to try now", "image follow", FollowOptions.naming(entry, "--once")));
  }

  private HostReport report(
      Optional<LastFollowResult> last,
      Optional<String> wanted,
      TemplateReconciler pass,
      Optional<String> error)
      throws IOException, InterruptedException {
    HostReport report = report(cache.entry(), pass.version(), error);
    LastFollowResult.after(
            last, report, Instant.now(), wanted, error.isPresent() || pass.wasRefused(), byTimer)
        .saveAndReport(cache.directory(), region.sites(), notes);
    return report;
  }

  static HostReport report(
      ImageFollowConfig entry, Optional<Integer> version, Optional<String> error)
      throws IOException {
    return new HostReport(
        entry.image(),
        entry.region(),
        thisHost(),
        entry.id(),
        SystemdFollowTimers.has(entry),
        version,
        error,
        Optional.of(ProgramRelease.CURRENT));
  }
}
