package io.sealift.cli.command.image;

import io.sealift.cli.command.CommandFailures;
import io.sealift.client.HostName;
import io.sealift.client.follow.FollowCache;
import io.sealift.client.follow.FollowEntry;
import io.sealift.client.follow.FollowPass;
import io.sealift.client.follow.FollowTimers;
import io.sealift.client.follow.LastPass;
import io.sealift.client.follow.NoRoomException;
import io.sealift.client.follow.OlderOfferException;
import io.sealift.client.follow.Platform;
import io.sealift.client.follow.SeenDecisions;
import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.Notes;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.FollowApi.HostReport;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.message.ForeignText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One pass of {@code image follow}, with its result for the head office and for the next pass. One
 * thread uses it.
 *
 * @param byTimer false if a user has typed the command
 */
record ReportedPass(
    FollowCache cache,
    Platform platform,
    FollowedRegion region,
    SeenDecisions seen,
    boolean byTimer,
    Notes notes) {
  static String thisHost() throws IOException {
    return HostName.read().orElse("unknown");
  }

  /** Makes the pass, unless the timer still waits after a failure. */
  HostReport run() throws IOException, InterruptedException, CommandFailure {
    Optional<LastPass> last = LastPass.in(cache.directory());
    Optional<String> wanted = region.wanted();
    Optional<Duration> wait =
        last.filter(any -> byTimer).flatMap(pass -> pass.waitFor(wanted, Instant.now()));
    if (wait.isPresent()) {
      return waiting(last.orElseThrow(), wait.get());
    }
    FollowPass pass =
        new FollowPass(cache, platform, last.flatMap(it -> it.report().version()), notes);
    try {
      // The timer has another environment and limits. Its first pass shows that they suffice.
      if (!byTimer || last.filter(LastPass::byTimer).isEmpty()) {
        platform.check();
      }
      pass.run(region, seen);
    } catch (OlderOfferException e) {
      // The head office hears of it also without an earlier result, because it may be an attack.
      var unused =
          report(last, wanted, pass, Optional.of(ForeignText.of(CommandFailures.message(e))));
      throw withWayOut(e);
    } catch (IOException | CommandFailure e) {
      // A first attempt that fails, for example by a typing error, leaves no host in the lists.
      // Nor is a failed change of its options a failure of the timer.
      boolean hasTimer = FollowTimers.has(cache.entry());
      if (hasTimer
          ? FollowTimers.repeats(cache.entry())
          : last.isPresent()
              || e instanceof NoRoomException
              || e instanceof UntrustedImageException) {
        var unused =
            report(last, wanted, pass, Optional.of(ForeignText.of(CommandFailures.message(e))));
      }
      if (e instanceof NoRoomException) {
        throw CommandFailure.refused(String.valueOf(e.getMessage()), e);
      }
      throw e;
    }
    return report(last, wanted, pass, Optional.empty());
  }

  private CommandFailure withWayOut(OlderOfferException e) {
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

  /** The last result is still true, so a failure stays one. */
  private HostReport waiting(LastPass last, Duration wait)
      throws InterruptedException, CommandFailure {
    last.saveAndReport(cache.directory(), region.sites(), notes);
    if (last.report().error().isEmpty()) {
      return last.report();
    }
    FollowEntry entry = cache.entry();
    throw CommandFailure.failed(
            "the timer waits for %s, because its last pass has failed: %s"
                .formatted(Amounts.duration(wait.toSeconds()), last.report().error().get()))
        .with(Remedy.of("to try now", "image follow", FollowOptions.naming(entry, "--once")));
  }

  private HostReport report(
      Optional<LastPass> last, Optional<String> wanted, FollowPass pass, Optional<String> error)
      throws IOException, InterruptedException {
    HostReport report = report(cache.entry(), pass.version(), error);
    LastPass.after(
            last, report, Instant.now(), wanted, error.isPresent() || pass.wasRefused(), byTimer)
        .saveAndReport(cache.directory(), region.sites(), notes);
    return report;
  }

  static HostReport report(FollowEntry entry, Optional<Integer> version, Optional<String> error)
      throws IOException {
    return new HostReport(
        entry.image(),
        entry.region(),
        thisHost(),
        entry.id(),
        FollowTimers.has(entry),
        version,
        error,
        Optional.of(ProgramRelease.CURRENT));
  }
}
