package io.sealift.site.backup;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.ShellWord;
import io.sealift.coordinator.account.CoordinatorFiles;
import io.sealift.copy.RegionId;
import io.sealift.site.backup.series.Part;
import io.sealift.site.init.KafkaOptions;
import io.sealift.site.run.KeyRingPart;
import io.sealift.site.standalone.ClusterFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directory of {@code sealift up}.
 *
 * @param savedRegions the regions of a backup. Their directories may be lost.
 */
record OneProcess(ClusterFiles files, KafkaOptions options, List<String> savedRegions)
    implements Installation {
  private List<RegionId> regions() throws IOException, CommandFailure {
    try {
      return Stream.concat(files.regionNames().stream(), savedRegions.stream())
          .distinct()
          .sorted()
          .map(RegionId::new)
          .toList();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "%s has a directory that is no region: %s"
              .formatted(files.root().resolve("regions"), e.getMessage()),
          e);
    }
  }

  /** Tells where the other parts are, so a restore begins with it. */
  RegionSettingsPart regionSettings() throws IOException, CommandFailure {
    return new RegionSettingsPart(files, regions());
  }

  @Override
  public List<Part> parts() throws IOException, CommandFailure {
    List<RegionId> regions = regions();
    List<Part> parts = new ArrayList<>();
    parts.add(
        new JournalPart(
            new CoordinatorFiles(files.coordinator()),
            regions,
            (short) 1,
            new ClusterKafka(files, options)));
    for (RegionId region : regions) {
      parts.add(KeyRingPart.of(files, region));
    }
    return parts;
  }

  @Override
  public Optional<SettingsPart> settings() {
    return Optional.empty();
  }

  @Override
  public List<String> nextSteps(String program, boolean confirm)
      throws IOException, CommandFailure {
    ClusterKafka kafka = new ClusterKafka(files, options);
    String directory = " --dir " + ShellWord.quoted(files.root().toString());
    List<String> steps = new ArrayList<>();
    steps.add(
        program
            + " up"
            + directory
            + (kafka.isExternal() ? " --kafka " + kafka.settings().bootstrapServers() : ""));
    if (!confirm) {
      steps.add("# If it runs, and a region has no agent, stop it first.");
    } else {
      steps.add(program + " confirm-restore" + directory);
      steps.add(
          "# Until then, only the new access key in %s works."
              .formatted(new CoordinatorFiles(files.coordinator()).administrator()));
    }
    return steps;
  }
}
