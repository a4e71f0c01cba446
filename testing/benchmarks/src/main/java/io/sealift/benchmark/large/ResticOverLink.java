package io.sealift.benchmark.large;

import io.sealift.benchmark.fleet.NetworkHost;
import io.sealift.benchmark.peer.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * restic on the same way as Sealift: {@code backup} at the head office, {@code copy} over the link
 * to a repository with another key, and {@code restore} over the previous version at the branch.
 */
public record ResticOverLink(TwoSites sites, Path directory) {
  private static final String VARIABLES =
      "export RESTIC_CACHE_DIR=cache RESTIC_FROM_PASSWORD_COMMAND='echo source'"
          + " RESTIC_PASSWORD=target";

  /** Why restic cannot run here. Empty if it can. */
  public static Optional<String> missing() {
    return WeeklyPeer.RESTIC.missing().or(() -> Programs.missing("rclone", "rclone"));
  }

  /**
   * Takes the repositories of {@link WeeklyPeer#RESTIC}, with the file as their last version,
   * restores that version, and starts the branch's server.
   */
  public static ResticOverLink prepare(TwoSites sites, Path file)
      throws IOException, InterruptedException {
    var restic = new ResticOverLink(sites, file.resolveSibling("restic_over_link"));
    sites
        .branchHost()
        .shell("cp -al '%s' '%s'".formatted(WeeklyPeer.RESTIC.directory(file), restic.directory));
    restic.run(sites.branchHost(), "restic -q -r copy restore latest --target host; sync");
    sites
        .branchHost()
        .spawn(
            new ProcessBuilder("rclone", "serve", "restic", "--quiet", "--addr", ":8000", "copy")
                .directory(restic.directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD));
    return restic;
  }

  /** Brings the file to the branch's disk. The last phase is the host's. */
  public List<Timeline.Phase> send(Path file) throws IOException, InterruptedException {
    Timeline timeline = new Timeline();
    run(sites.officeHost(), "RESTIC_PASSWORD=source restic -q -r from backup '%s'".formatted(file));
    timeline.lap("backup");
    run(
        sites.officeHost(),
        "restic -q -r rest:http://%s:8000/ copy --from-repo from latest"
            .formatted(TwoSites.BRANCH_ADDRESS));
    timeline.lap("copy");
    run(sites.branchHost(), "restic -q -r copy restore latest --target host");
    timeline.lap("restore");
    run(sites.branchHost(), "cmp '%1$s' 'host/%1$s'".formatted(file));
    return timeline.phases();
  }

  private void run(NetworkHost host, String command) throws IOException, InterruptedException {
    var _ = host.shell("cd '%s'; %s; %s".formatted(directory, VARIABLES, command));
  }
}
