package io.sealift.benchmark.product;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.benchmark.image.TestImage;
import io.sealift.protocol.api.JobApi;
import io.sealift.protocol.api.TargetJson;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * The bytes that a new version of a disk needs on the network, as the commands report them. The
 * receiver always has the older version.
 */
public record NetworkBytes(long copied, long imported, long exported) {
  /** Copies, imports and exports the newer disk. Leaves no image and no file. */
  public static NetworkBytes of(
      BenchCluster cluster, TestImage older, TestImage newer, TransferMode mode, Path directory)
      throws IOException, InterruptedException {
    String transfer = "--transfer=" + mode.name().toLowerCase(Locale.ROOT);
    String name = UserCommands.newName();
    String first = cluster.importImage(BenchCluster.SOURCE, name, older);
    String firstCopy = copy(cluster, first, "--transfer=plain").imageId().orElseThrow().value();
    JsonNode imported =
        cluster.runCommand(
            "image",
            "import",
            newer.file().toString(),
            "-r",
            BenchCluster.SOURCE.value(),
            "-n",
            name,
            transfer);
    String second = imported.path("imageId").asText();
    TargetJson copied = copy(cluster, second, transfer);
    Path file = Files.copy(older.file(), directory.resolve("updated.raw"));
    JsonNode exported =
        cluster.runCommand("image", "export", second, "-o", file.toString(), "--force", transfer);
    if (Files.mismatch(file, newer.file()) >= 0) {
      throw new IOException("the exported file differs from the imported one");
    }
    Files.delete(file);
    cluster.delete(BenchCluster.TARGET, copied.imageId().orElseThrow().value());
    cluster.delete(BenchCluster.TARGET, firstCopy);
    cluster.delete(BenchCluster.SOURCE, second);
    cluster.delete(BenchCluster.SOURCE, first);
    return new NetworkBytes(
        copied.bytesTransferred().orElseThrow(),
        imported.required("sentBytes").asLong(),
        exported.required("receivedBytes").asLong());
  }

  private static TargetJson copy(BenchCluster cluster, String imageId, String transfer)
      throws IOException, InterruptedException {
    JsonNode ended =
        cluster.runCommand(
            "image", "copy", imageId, "--to", BenchCluster.TARGET.value(), "--wait", transfer);
    return cluster.client().call(JobApi.GET_JOB.of(ended.path("jobId").asText())).targets().get(0);
  }
}
