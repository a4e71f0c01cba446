package io.sealift.cli.command.recovery;

import io.sealift.cli.argument.ResourceArgument;
import io.sealift.cli.command.AbstractJobWatchingCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.ImageApi.RepairAccepted;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code image repair}: replaces the damaged or lost disks of an image by copies of healthy ones.
 */
@Command(
    name = "repair",
    description = {
      "Repair a damaged or lost image from a healthy copy, and show the progress.",
      "The image keeps its id, name, tags, shares and key."
    })
public final class ImageRepairCommand extends AbstractJobWatchingCommand {
  /** The result that the command prints with {@code --json}. */
  private record Result(ImageId imageId, List<JobJson> jobs, boolean repaired) {}

  @Mixin private ResourceArgument image = new ResourceArgument();

  @Option(
      names = "--from",
      paramLabel = "REGION",
      description = "Region of the healthy copy; by default the hub, or else any region.")
  private @Nullable String from;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    ImageJson target = chooseDamagedCopy(image.image(client));
    ImageId imageId = target.imageId();
    if (target.status() == ImageStatus.AVAILABLE) {
      // A healthy image is no error: an automatic repair may have fixed it already.
      commandOutput.result(new Result(imageId, List.of(), false));
      commandOutput.line(
          "%s has no known damage, or is already repaired; image verify checks it"
              .formatted(imageId));
      return;
    }
    RepairAccepted accepted =
        client.call(
            ImageApi.REPAIR_IMAGE.of(imageId), new ImageApi.ImageRepair(Optional.ofNullable(from)));
    List<JobJson> jobs = new ArrayList<>();
    ExitCode exitCode = ExitCode.DONE;
    for (CopyJobId jobId : accepted.jobIds()) {
      JobJson endedJob = follow(client, jobId.value());
      jobs.add(endedJob);
      ExitCode jobExitCode = printResult(endedJob, jobId.value());
      exitCode = jobExitCode == ExitCode.DONE ? exitCode : jobExitCode;
    }
    commandOutput.result(new Result(imageId, jobs, exitCode == ExitCode.DONE));
    if (exitCode == ExitCode.DONE) {
      commandOutput.line("OK: %s is repaired".formatted(imageId));
    }
    exitWith(exitCode);
  }

  /**
   * Chooses the image to repair. Without {@code --region}, it is the version's only damaged or lost
   * copy.
   */
  private ImageJson chooseDamagedCopy(ImageFound lookup) throws CommandFailure {
    if (image.region().isPresent()) {
      return lookup.image();
    }
    List<ImageJson> damagedCopies =
        lookup.copies().stream()
            .filter(
                copy -> EnumSet.of(ImageStatus.DAMAGED, ImageStatus.LOST).contains(copy.status()))
            .toList();
    if (damagedCopies.size() > 1) {
      throw CommandFailure.usage(
          "--region: name one of: "
              + ShortList.of(damagedCopies.stream().map(ImageJson::region).toList()));
    }
    return damagedCopies.isEmpty() ? lookup.image() : damagedCopies.get(0);
  }
}
