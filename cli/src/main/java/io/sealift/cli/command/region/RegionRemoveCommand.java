package io.sealift.cli.command.region;

import io.sealift.cli.argument.RegionNameParser;
import io.sealift.cli.command.ClientCommand;
import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.RegionApi.RegionRemovalJson;
import io.sealift.protocol.api.RegionApi.RemovalQuery;
import io.sealift.protocol.api.RegionApi.RemovedRegion;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code region remove}: lists what would be lost, and removes the region. */
@Command(
    name = "remove",
    description = {
      "Remove a region, and end its access to the cluster.",
      "The cluster forgets its images and keys. The site keeps its files, and its VMs still start.",
      "Administrators only."
    })
public final class RegionRemoveCommand extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region to remove.")
  private String region = "";

  @Option(
      names = "--force",
      description = "Also if it has the only copy of an image, or an offline limit.")
  private boolean force;

  @Option(names = "--dry-run", description = "Only list what would be lost.")
  private boolean dryRun;

  @Override
  protected void run(ApiClient client) throws IOException, InterruptedException, CommandFailure {
    RegionId id = RegionNameParser.parse("REGION", region);
    RegionRemovalJson losses = client.call(RegionApi.GET_REGION_REMOVAL.of(id));
    print(losses);
    if (dryRun) {
      if (!losses.hubOf().isEmpty()) {
        commandOutput.line("A hub cannot be removed while regions fetch from it.");
      } else {
        commandOutput.addConsequences(
            client.dryRun(RegionApi.REMOVE_REGION.of(id), new RemovalQuery(true)).consequences());
        commandOutput.takeConsequenceLines().forEach(commandOutput::line);
        if (!force && (!losses.onlyCopies().isEmpty() || losses.offlineLimit())) {
          commandOutput.line("The removal needs --force.");
        }
      }
      commandOutput.result(losses);
      return;
    }
    RemovedRegion removed = client.call(RegionApi.REMOVE_REGION.of(id), new RemovalQuery(force));
    commandOutput.result(losses, removed);
    commandOutput.line(
        "Removed region %s. Stop the site's agents when no VM needs them.".formatted(region));
    if (removed.remaining().isPresent()) {
      warn("the site can use Kafka until you run: " + removed.remaining().get());
    }
  }

  private void print(RegionRemovalJson losses) {
    commandOutput.table(
        List.of("REGION", "IMAGES", "KEYS", "LINKED DISKS", "RUNNING COPIES"),
        List.of(
            Stream.of(
                    losses.region(), losses.images(), losses.keys(), losses.holds(), losses.jobs())
                .map(Object::toString)
                .toList()));

    if (!losses.rules().isEmpty()) {
      commandOutput.line("named in the replication rule of " + ShortList.of(losses.rules()));
    }
    if (!losses.hubOf().isEmpty()) {
      commandOutput.line("hub of " + ShortList.of(losses.hubOf()));
    }
    printNote(
        "After the removal, the site's agents keep serving their last view to its hosts, so its VMs"
            + " still start.");
    warn(
        "rights can then no longer be withdrawn at the site, and erasing its key ring"
            + " destroys the disks of its VMs");
    if (losses.offlineLimit()) {
      warn("this site has an offline limit; after that time, its VMs cannot start again");
    }
  }
}
