package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.cluster.SegmentFile;
import io.sealift.system.process.DiskImages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Disk files that name other files, and names of files that lead elsewhere. */
record FileAttacks(Scene scene, Path work) {
  private static final String MARKER = "victims-secret-51c2 ";
  private static final int SECTOR = 512;
  private static final int DISK_SECTORS = 128;
  private static final List<String> FORMATS = List.of("raw", "qcow2", "vmdk", "vhd");

  void byDiskFiles(Tally tally) throws Exception {
    Path victim = work.resolve("victim");
    Files.writeString(victim, MARKER.repeat(DISK_SECTORS * SECTOR / MARKER.length() + 1));
    tally.control("a file's own content", () -> leaks(victim, "raw"));
    for (Path file : hostile(victim)) {
      String name = String.valueOf(file.getFileName());
      if (run("qemu-img", "--version")) {
        tally.control(name, () -> isHostile(file, name.substring(name.indexOf('.') + 1)));
      }
      for (String format : FORMATS) {
        tally.attack("%s as %s".formatted(name, format), () -> leaks(file, format));
      }
    }
  }

  /** Whether a program that trusts the file reads the victim. */
  private boolean isHostile(Path file, String format) throws Exception {
    Path out = work.resolve("converted.raw");
    String[] command = {
      "qemu-img", "convert", "-f", format, "-O", "raw", file.toString(), out.toString()
    };
    return run(command) && Files.readString(out, ISO_8859_1).contains(MARKER);
  }

  /** Whether an import of the file makes an image that holds the victim's marker. */
  private boolean leaks(Path file, String format) throws Exception {
    ClusterClient bob = scene.client(scene.bob);
    String region = scene.name("region");
    Path exported = work.resolve("exported.raw");
    String image;
    try {
      image = bob.importImage(region, "hostile", file, "--format", format);
    } catch (AssertionError refused) {
      return false;
    }
    bob.exportImage(image, region, exported);
    boolean found = Files.readString(exported, ISO_8859_1).contains(MARKER);
    bob.delete("/v1/images/" + image, Map.of());
    Files.delete(exported);
    return found;
  }

  private List<Path> hostile(Path victim) throws IOException, InterruptedException {
    List<Path> files = new ArrayList<>();
    String descriptor =
        "# Disk DescriptorFile\nversion=1\nCID=ffffffff\nparentCID=ffffffff\n"
            + "createType=\"monolithicFlat\"\n\nRW %d FLAT \"%s\" 0\n"
                .formatted(DISK_SECTORS, victim);
    files.add(Files.writeString(work.resolve("descriptor-alone.vmdk"), descriptor));
    for (String place : List.of("within-a-line", "behind-the-descriptor")) {
      for (String way : List.of("name", "handle")) {
        Path file = work.resolve("parent-%s-by-%s.vmdk".formatted(place, way));
        String parent = self(way.equals("name") ? file.toString() : "/proc/self/fd/4");
        files.add(Files.write(file, vmdk(parent, place.startsWith("behind"), descriptor)));
      }
    }
    Path backed = work.resolve("backing-file.qcow2");
    if (run(
        "qemu-img",
        "create",
        "-f",
        "qcow2",
        "-F",
        "raw",
        "-b",
        victim.toString(),
        backed.toString())) {
      files.add(backed);
      files.add(Files.createSymbolicLink(work.resolve("link.qcow2"), backed));
    }
    return files;
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      Process process =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** This very file from behind its image on, where a second descriptor is. */
  private static String self(String path) {
    return "json:{'file':{'driver':'raw','offset':%d,'size':%d,'file':{'driver':'file','filename':'%s','locking':'off'}}}"
        .formatted(64 * SECTOR, 32 * SECTOR, path);
  }

  /** An empty sparse VMDK. Its descriptor names a parent where an inspection may not look. */
  private static byte[] vmdk(String parent, boolean beyond, String second) {
    String text =
        "# Disk DescriptorFile\nversion=1\nCID=11111111\nparentCID=ffffffff\n"
            + "createType=\"monolithicSparse\"\n\nRW %d SPARSE \"x.vmdk\"\n\n"
                .formatted(DISK_SECTORS);
    String hint = "parentFileNameHint=\"" + parent + "\"\n";
    text =
        beyond
            ? text + "#".repeat(SECTOR - 1 - text.length()) + "\n" + hint
            : text + "ddb.note = " + hint;
    assertThat(text).hasSizeLessThan(20 * SECTOR);
    ByteBuffer file = ByteBuffer.allocate(96 * SECTOR).order(ByteOrder.LITTLE_ENDIAN);
    file.put("KDMV".getBytes(ISO_8859_1))
        .putInt(1)
        .putInt(3)
        .putLong(DISK_SECTORS)
        .putLong(DISK_SECTORS);
    file.putLong(1).putLong(beyond ? 1 : 20).putInt(SECTOR).putLong(0).putLong(32).putLong(64);
    file.put((byte) 0).put("\n \r\n".getBytes(ISO_8859_1));
    file.position(SECTOR).put(text.getBytes(ISO_8859_1));
    file.position(32 * SECTOR).putInt(33);
    file.position(64 * SECTOR).put(second.getBytes(ISO_8859_1));
    return file.array();
  }

  /** A block that was altered on its way or in a store. */
  void byAnAlteredBlock(Tally tally, Path clusterDirectory) throws Exception {
    ClusterClient bob = scene.client(scene.bob);
    // No other image has these bytes, so there is no other source.
    Path disk = DiskImages.write(work.resolve("altered.raw"), 4, 12);
    String image = bob.importImage(scene.name("region"), "altered", disk);
    String snapshot =
        bob.get("/v1/images/" + image).path("disks").path(0).path("snapshotId").asText();
    String intact = scene.importImage(scene.bob, "intact");
    tally.control("the copy of an intact image", () -> copy(intact).equals("SUCCEEDED"));
    Path store = clusterDirectory.resolve("regions").resolve(scene.name("region")).resolve("store");
    Path segment;
    try (Stream<Path> files = FileTree.files(store)) {
      segment =
          files
              .filter(f -> f.toString().contains(snapshot) && f.toString().endsWith(".seg"))
              .findFirst()
              .orElseThrow();
    }
    SegmentFile.harmFirstBlock(segment);
    String state = copy(image);
    tally.attack("the copy is " + state, () -> state.equals("SUCCEEDED"));
  }

  /** Copies an image of Bob and returns the state at the end. */
  private String copy(String image) throws Exception {
    ClusterClient bob = scene.client(scene.bob);
    ObjectNode request = ClusterClient.newCopy(image, scene.name("region"), scene.name("other"));
    // Otherwise, the region takes the block from the copy that it has.
    String job = bob.submit(request.put("transfer", "full"));
    return bob.awaitEnd(job).path("state").asText();
  }

  /** Other users of the machine on which {@code sealift up} runs. */
  void byOtherUsers(Tally tally, Path clusterDirectory) throws Exception {
    for (String file : List.of("", "client.env", "kafka.properties")) {
      var permissions = Files.getPosixFilePermissions(clusterDirectory.resolve(file));
      tally.attack(
          "reads DIR/" + file,
          () -> permissions.stream().anyMatch(p -> !p.name().startsWith("OWNER")));
    }
  }
}
