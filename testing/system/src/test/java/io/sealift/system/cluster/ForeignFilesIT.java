package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Imports every file that the scripts in {@code foreign-files} create. Each gives the right bytes
 * for all its disks, or a refusal and no image.
 */
@OnSharedCluster
class ForeignFilesIT {
  /**
   * The first row whose pattern matches a file's name counts. It lists the disks as files with
   * equal bytes, and their MiB if they are larger. {@code self} is the file as {@code qemu-img}
   * reads it. A row with "!" has a part of the refusal.
   */
  private static final String EXPECTED =
      """
      {one,all-gz}.ova             | sys.raw
      {two,data-*,sys-gz}.ova      | sys.raw data.raw
      capacity.ova                 | sys.raw:64
      blank.ova                    | sys.raw blank.raw
      cut.ova                      | !disk data.vmdk: its file is not in the archive
      bad-qcow2.ova                | !sys.qcow2 does not have the checksum
      bad-vmdk.ova                 | !sys.vmdk does not have the checksum
      vm.ova                       | !describes no disk
      vm.{ovf,mf}                  | !OVF
      disk.tar.gz                  | !tar xf
      cut.raw.gz                   | !cut off or damaged
      cut.raw                      | !its partition table needs 33554432
      q-{cut,overlay,dirty}.qcow2  | !qcow2:
      v-monolithicFlat-flat.vmdk   | !add --format raw
      v-{monolithicFlat,twoGb*}.*  | !vmdk:
      *.raw                        | self
      sys.*                        | sys.raw
      data.*                       | data.raw
      q-{snap,resized,shrunk}.*    | self
      h-{dyn,fix}.vhd              | self
      h-ext4*                      | fs.raw
      *                            | base.raw
      """;

  private final Path work;
  private final Terminal terminal;
  private int names;

  ForeignFilesIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    requirePrograms("qemu-img", "python3", "sfdisk", "mkfs.ext4", "xz", "bzip2", "zstd");
    this.work = work;
    this.terminal = new Terminal(work, cluster.client().environment());
  }

  List<Path> files() throws Exception {
    List<Path> all = new ArrayList<>();
    for (String script : List.of("archives", "disk-images")) {
      Shell.run(
          Map.of(),
          "bash",
          "src/test/resources/foreign-files/" + script + ".sh",
          work.resolve(script).toString());
      try (Stream<Path> files = Files.list(work.resolve(script))) {
        files.sorted().forEach(all::add);
      }
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("files")
  void aFileGivesAllItsDisksOrNoImage(Path file) throws Exception {
    String expected =
        EXPECTED
            .lines()
            .map(row -> row.split(" +\\| ", 2))
            .filter(row ->
                file.getFileSystem().getPathMatcher("glob:" + row[0]).matches(file.getFileName()))
            .findFirst()
            .orElseThrow()[1];
    String name = "file-" + names++;

    Terminal.Ended run =
        terminal.runHere(
            "image", "import", file.toString(), "--region=" + NORTH, "--name=" + name, "--json");

    JsonNode images = terminal.here("image", "list", name).path("names");
    if (expected.startsWith("!")) {
      assertThat(run.err()).contains(expected.substring(1)).hasLineCount(1);
      assertThat(run.exitCode()).isEqualTo(4);
      assertThat(images).isEmpty();
      return;
    }
    JsonNode image = terminal.get("/v1/images/" + run.json().path("imageId").asText());
    String[] disks = expected.split(" ", -1);
    assertThat(images).hasSize(1);
    assertThat(image.path("disks")).hasSameSizeAs(disks);
    assertThat(image.path("bootMode").asText().equals("UEFI"))
        .isEqualTo(file.toString().endsWith(".ova"));
    for (int disk = 0; disk < disks.length; disk++) {
      Path exported = work.resolve("exported.raw");
      Files.deleteIfExists(exported);
      terminal.here(
          "image", "export", name, "--region=" + NORTH, "--disk=" + disk, "--output=" + exported);
      assertSame(exported, file, disks[disk].split(":", -1));
    }
  }

  private static void assertSame(Path exported, Path file, String[] expected) throws Exception {
    Path source = expected[0].equals("self") ? file : file.resolveSibling(expected[0]);
    String format =
        source.toString().endsWith(".qcow2")
            ? "qcow2"
            : source.toString().endsWith(".vhd") ? "vpc" : "raw";
    long size =
        format.equals("raw")
            ? Files.size(source)
            : StrictJson.mapper()
                .readTree(
                    Shell.run(
                        Map.of(),
                        "qemu-img",
                        "info",
                        "--output=json",
                        "-f",
                        format,
                        source.toString()))
                .path("virtual-size")
                .asLong();
    assertThat(exported).hasSize(expected.length > 1 ? Long.parseLong(expected[1]) << 20 : size);
    // The rest of the larger disk must be zeros.
    Shell.run(
        Map.of(),
        "qemu-img",
        "compare",
        "-f",
        format,
        "-F",
        "raw",
        source.toString(),
        exported.toString());
  }
}
