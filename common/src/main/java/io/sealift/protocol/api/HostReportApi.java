package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.UntrustedText;
import java.time.Instant;
import java.util.Optional;

/**
 * The REST routes for the reports of hosts that follow an image. The reports appear in {@link
 * NameJson}.
 */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class HostReportApi {
  public static final ApiRoute<HostReport, Empty> REPORT_HOST =
      ApiRoute.post("/v1/names/hosts", Empty.class);
  public static final ApiRoute<HostRemoval, Empty> REMOVE_HOST =
      ApiRoute.post("/v1/names/hosts/remove", Empty.class);

  /**
   * The result of one run of {@code image follow} on a host. The cluster cannot check it.
   *
   * @param image as {@code web} or {@code ACCOUNT/web}
   * @param host 1 to 64 letters, digits, dots, hyphens and underscores
   * @param entry the template's name and its platform, as {@code web-incus}; in the same characters
   *     as {@code host}
   * @param hasTimer whether the host reports at least once an hour
   * @param version the image version of the host's current template; absent if there is none
   * @param error why the run has failed; at most 1000 characters
   * @param program the release of Sealift on the host
   */
  public record HostReport(
      String image,
      RegionId region,
      String host,
      String entry,
      boolean hasTimer,
      Optional<Integer> version,
      Optional<String> error,
      Optional<ProgramRelease> program) {
    /** Returns the error as a quotation that names the host, because the text is untrusted. */
    public Optional<String> quotedError() {
      return error.map(text -> new UntrustedText(text).attributedTo("host " + host));
    }
  }

  /**
   * @param entry the template to stop tracking, as {@code web-incus}; by default, all of the host's
   *     templates of this image
   */
  public record HostRemoval(String image, RegionId region, String host, Optional<String> entry) {
    /**
     * Returns the command that removes the host from the list of hosts that follow this image.
     *
     * @param purpose the words shown before the command, which say why to run it
     */
    public Remedy remedy(String purpose) {
      return Remedy.of(
          purpose, "image follow", image, "--region", region, "--stop", "--host", host);
    }
  }

  /**
   * The last report of a host that runs {@code image follow}, and whether the host is up to date.
   *
   * @param entry the name and platform of the host's VM template, as {@code web-incus}
   * @param error why the host's last run failed, in the host's own words
   * @param reportedAt the time of the last report. A coordinator that has not received the host's
   *     hourly repetitions, as after a restart, gives the time of the last change
   */
  public record FollowerJson(
      RegionId region,
      String host,
      String entry,
      FollowerState state,
      Optional<Integer> version,
      Optional<String> error,
      Instant reportedAt,
      Optional<ProgramJson> program) {}

  /** Whether a host is up to date, and why not. */
  public enum FollowerState {
    CURRENT,
    /** The host cannot get the latest version, because its region lacks it. */
    WAITING,
    /** The host has another version than the latest one in its region. */
    BEHIND,
    /** The host's version is withdrawn. */
    WITHDRAWN,
    /** The host runs {@code image follow} on a timer, but has not reported for three hours. */
    SILENT,
    /**
     * The host's site is offline, so the host may have taken another version since {@code
     * reportedAt}.
     */
    UNKNOWN
  }

  private HostReportApi() {}
}
