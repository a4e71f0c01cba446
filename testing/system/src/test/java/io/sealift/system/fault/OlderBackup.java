package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.RestFailure;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.util.SplittableRandom;

/**
 * Kafka is lost, and a backup is restored. The backup falls into a copy. After it, the copy ends,
 * its source is deleted, and another image is imported. The users work all the time.
 */
record OlderBackup(Operator operator, String deleted, SavedBackup backup) implements Repair {

  static Repair inject(Operator operator, SplittableRandom random) throws IOException {
    String home = Fault.any(FaultyCluster.REGIONS, random);
    String source = operator.importImage("moved", home, random.nextLong());
    String snapshot = operator.get("/v1/images/" + source).at("/disks/0/snapshotId").asText();
    JsonNode job = operator.copy(source, home, "64KiB");
    SavedBackup backup = operator.backUp();

    operator.insist("job", "limit", job.path("jobId").asText(), "--max-rate", "1GiB");
    operator.available(job.at("/targets/0/imageId").asText());
    operator.cluster().images().deleted(source);
    operator.insist("image", "delete", source);
    operator.importImage("newer", home, random.nextLong());
    operator.await(
        "the files of the deleted image are gone",
        () ->
            assertThat(operator.cluster().store(home).resolve("snapshots/" + snapshot))
                .doesNotExist());
    return new OlderBackup(operator, source, backup);
  }

  @Override
  public void repair() throws IOException {
    FaultyCluster cluster = operator.cluster();
    cluster.awaitReady();
    operator.await("the last images are known", () -> cluster.images().look(cluster.terminal()));
    Terminal withOldKey = cluster.terminal();
    cluster.loseKafka();
    operator.restore(backup);
    cluster.startRestored();

    assertThatThrownBy(() -> withOldKey.get("/v1/images"))
        .as("an access key of the backup, before the confirmation")
        .cause()
        .isInstanceOf(RestFailure.class);
    operator.insist("confirm-restore", "--yes", "--enable", "all");
    operator.await("the old access key works again", () -> withOldKey.get("/v1/images"));
    operator.awaitStatus(deleted, "LOST");
    operator.insist("image", "delete", deleted);
    operator.await(
        "the restore is finished, and all regions are compared",
        () -> {
          JsonNode restore = operator.get("/v1/restore");
          assertThat(restore.has("restoredAt")).as("%s is unfinished", restore).isFalse();
          assertThat(restore.path("regions"))
              .hasSameSizeAs(FaultyCluster.REGIONS)
              .allMatch(region -> region.path("compared").asBoolean());
        });
  }
}
