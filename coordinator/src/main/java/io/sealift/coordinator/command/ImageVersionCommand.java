package io.sealift.coordinator.command;

import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.runtime.json.JsonFlag;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The commands about versions and replication rules. A command's outcome (the text that the engine
 * returns) is the image name, such as {@code web}, unless a command says otherwise.
 */
public sealed interface ImageVersionCommand extends Command {

  /** Sets or changes the replication rule of an image name. Omitted fields keep their values. */
  record Replicate(RuleChange change) implements ImageVersionCommand {}

  /** Removes the replication rule of an image name, if it has one. Existing images are kept. */
  record StopReplication(String name) implements ImageVersionCommand {}

  /**
   * Changes the status of a version. Idempotent. Outcome: the version, as {@code web:7}.
   *
   * @param force whether the latest version may be withdrawn even if there is no complete earlier
   *     version to fall back to
   */
  record ChangeVersion(String image, VersionAction action, boolean force)
      implements ImageVersionCommand {}

  /** Adds a publisher's signature to a version. Idempotent. */
  record SignVersion(String image, String signature) implements ImageVersionCommand {}

  /**
   * Deletes a version or all versions, in one region or in all. Outcome: the number of deleted
   * images.
   */
  record DeleteVersions(
      String image,
      Optional<String> region,
      boolean allVersions,
      CatalogCommand.SnapshotRetention snapshots,
      @JsonFlag boolean force)
      implements ImageVersionCommand {}

  /**
   * Adds or removes shares of a whole name, of one version, or of one image. Removing an account
   * from a name or version also ends its shares of the versions and images within it. Outcome: the
   * name, version or image id.
   */
  record ChangeShares(String image, List<String> add, List<String> remove)
      implements ImageVersionCommand {
    public ChangeShares {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /**
   * Ends shares that other accounts have given to the caller. Outcome: the name, version or image
   * id that was shared.
   */
  record DropShare(String image) implements ImageVersionCommand {}

  /** Records the result of one run of {@code sealift image follow} on a host. */
  record ReportHost(HostReportApi.HostReport report) implements ImageVersionCommand {}

  /**
   * Says that hosts have repeated their reports. Coordinators send it without a user's request.
   *
   * @param secondsAgo the age of each report, by the host's key in the journal
   */
  record HostsHeard(Map<String, Long> secondsAgo) implements ImageVersionCommand {}

  /** Forgets the reports of a host. */
  record RemoveHost(HostReportApi.HostRemoval host) implements ImageVersionCommand {}

  /** The actions of {@link ChangeVersion}. */
  enum VersionAction {
    /** Withdraws the latest version, if an earlier one can take its place. */
    ROLLBACK,
    WITHDRAW,
    RELEASE,
    PIN,
    UNPIN
  }
}
