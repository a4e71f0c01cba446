package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.testing.S3Server;
import io.sealift.app.trial.ParallelTasks;
import io.sealift.system.harness.JvmCluster;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Compares a copy between two buckets with plain GET and PUT of the same objects. See
 * docs/guides/s3.md.
 */
class BucketSpeedIT {
  /** As many as an agent with two slots runs. */
  private static final int THREADS = 3;

  /** Preparing, committing, and the checks of health meanwhile. */
  private static final int OTHER_REQUESTS = 60;

  @Test
  void aFullCopyNeedsFourRequestsForEachSegment(@TempDir Path work) throws Exception {
    compare(work, new TestDisk(1, 24, 2), 1);
  }

  @Test
  @Tag("measurement")
  void fullSegmentsNeedNoMoreRequestsAndShowTheSpeed(@TempDir Path work) throws Exception {
    compare(work, new TestDisk(1, 24, 128), 3);
  }

  private static void compare(Path work, TestDisk disk, int rounds) throws Exception {
    try (S3Server server = S3Server.seaweed(work.resolve("server"));
        S3Client s3 = server.client();
        JvmCluster cluster =
            JvmCluster.with()
                .olderVersions()
                .buckets(Map.of(NORTH, server.bucket(NORTH), SOUTH, server.bucket(SOUTH)))
                .open(work)) {
      ClusterClient client = cluster.client();
      String image = client.importImage(NORTH, "web", disk.write(work.resolve("disk.raw")));
      for (int round = 1; round <= rounds; round++) {
        long start = System.nanoTime();
        getAndPut(s3);
        long between = System.nanoTime();
        double before = requests(cluster);
        String job = client.submit(ClusterClient.copy(image, NORTH, SOUTH));
        client.awaitSucceeded(job);
        double plain = rate(disk, between - start);
        double sealift = rate(disk, System.nanoTime() - between);
        double requests = requests(cluster) - before;

        System.out.printf(
            "figure: round %d: GET and PUT %.0f MiB/s, Sealift %.0f MiB/s (%.2f), %.0f requests for"
                + " %d segments%n",
            round, plain, sealift, sealift / plain, requests, disk.segments());
        assertThat(requests).isLessThanOrEqualTo(4 * disk.segments() + OTHER_REQUESTS);
        // Otherwise the next copy would have an older version.
        client.delete("/v1/images/" + client.imageOf(job, SOUTH), Map.of());
      }
    }
  }

  private static double rate(TestDisk disk, long nanos) {
    return (disk.dataBytes() >> 20) * 1e9 / nanos;
  }

  private static double requests(JvmCluster cluster) {
    return Stream.of(NORTH, SOUTH)
        .mapToDouble(region -> cluster.metrics(region, 1).value("sealift_s3_requests_total"))
        .sum();
  }

  /** Streams each object from its GET into a PUT. */
  private static void getAndPut(S3Client s3) {
    Queue<S3Object> left =
        new ConcurrentLinkedQueue<>(
            s3.listObjectsV2(list -> list.bucket(S3Server.BUCKET).prefix("north/snapshots/"))
                .contents());
    Runnable worker =
        () -> {
          for (S3Object next = left.poll(); next != null; next = left.poll()) {
            String key = next.key();
            s3.putObject(
                put -> put.bucket(S3Server.BUCKET).key("plain/" + key),
                RequestBody.fromInputStream(
                    s3.getObject(get -> get.bucket(S3Server.BUCKET).key(key)), next.size()));
          }
        };
    ParallelTasks.run(Collections.nCopies(THREADS, worker));
  }
}
