package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.cluster.SegmentFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** One bit of a stored file flips for good. The scrub must find it, and a repair must follow. */
record FlippedBit(Operator operator, String image, String snapshot) implements Repair {

  static Repair inject(Operator operator, SplittableRandom random) throws IOException {
    String home = Fault.any(FaultyCluster.REGIONS, random);
    String original = operator.importImage("rotting", home, random.nextLong());
    String copy =
        operator.available(operator.copy(original, home, "1GiB").at("/targets/0/imageId").asText());
    JsonNode image = operator.get("/v1/images/" + Fault.any(List.of(original, copy), random));
    String region = image.path("region").asText();
    String snapshot = image.at("/disks/0/snapshotId").asText();
    flip(
        operator.cluster(),
        operator.cluster().store(region).resolve("snapshots/" + snapshot),
        random);
    operator.insist("region", "set", region, "--scrub-every", "10s", "--scrub-rate", "50MiB");
    return new FlippedBit(operator, image.path("imageId").asText(), snapshot);
  }

  private static void flip(FaultyCluster cluster, Path snapshot, SplittableRandom random)
      throws IOException {
    Path file;
    try (Stream<Path> files = Files.list(snapshot)) {
      file = Fault.any(files.sorted().toList(), random);
    }
    long position =
        random.nextLong(
            file.toString().endsWith(".seg") ? SegmentFile.checkedBytes(file) : Files.size(file));
    SegmentFile.flip(file, position, random.nextInt(Byte.SIZE));
    cluster
        .runLog()
        .fault("flip byte %d of %s".formatted(position, cluster.directory().relativize(file)));
  }

  /** The bit stays flipped. */
  @Override
  public void repair() {}

  @Override
  public void verify() {
    operator.await(
        "image %s is repaired".formatted(image),
        () -> {
          JsonNode shown = operator.get("/v1/images/" + image);
          assertThat(shown.at("/disks/0/snapshotId").asText()).isNotEqualTo(snapshot);
          assertThat(shown.path("status").asText()).isEqualTo("AVAILABLE");
        });
  }
}
