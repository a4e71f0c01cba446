package io.sealift.system.cluster;

import static io.sealift.system.cluster.BranchHost.assertFails;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.Terminal;
import io.sealift.testing.RequiresPrograms;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The south is the pilot of three sites. Its host runs the guide's boot test with a real QEMU. */
@RequiresPrograms({"qemu-img", "qemu-system-x86_64"})
class PilotIT {
  private static final int SECTOR = 512;
  private static final int MIB = 1 << 20;
  private static final String PROMPT = "web login: ";

  /** Prints the text that follows this code on the serial port, and then hangs. */
  private static final String BOOT_CODE =
      "fa31c08ed8fc" // cli; xor ax, ax; mov ds, ax; cld
          + "be177cbaf803" // mov si, text; mov dx, COM1
          + "ac84c07403" // next: lodsb; test al, al; jz end
          + "eeebf8" // out dx, al; jmp next
          + "f4ebfd"; // end: hlt; jmp end

  private final Path work;
  private final JvmCluster cluster;
  private final BranchHost host;

  PilotIT(@TempDir Path work) throws IOException {
    this.work = work;
    cluster = JvmCluster.open(work.resolve("cluster"));
    JsonNode key =
        cluster.run("account", "key-create", "administrator", "--allow=pull", "--region=south");
    host =
        BranchHost.logIn(
            Files.createDirectory(work.resolve("host")),
            cluster.endpoint().toString(),
            ClusterClient.accessKey(key));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aVersionThatDoesNotBootStopsAtThePilotAndTheNextGoodOneReachesAll() throws IOException {
    Path first = publish(1, PROMPT);
    cluster.run("image", "replicate", "web", "--to=south,west");
    eventually(() -> assertOffered(first, NORTH, SOUTH, WEST));
    cluster.run("image", "replicate", "web", "--pilot=south", "--release-after=3s");

    Path bad = publish(2, "Kernel panic");
    assertOffered(bad, SOUTH);
    // The boot test outlasts --release-after, so silence must hold the version too. It is this
    // host's first pass, whose failure is reported only for a pilot version.
    assertFails(bootTest(8), "boot-test has failed with exit code 1");
    eventually(() ->
        assertThat(problems())
            .anySatisfy(problem ->
                assertThat(problem.toString())
                    .contains("RELEASE_HELD", "web:2 fails at a pilot", "boot-test has failed")));
    assertOffered(first, NORTH, WEST);

    Path good = publish(3, PROMPT);
    assertOffered(first, NORTH, WEST);
    bootTest(100).succeeded();
    eventually(() -> assertOffered(good, NORTH, SOUTH, WEST));
    eventually(() -> assertThat(problems()).isEmpty());
  }

  /** Imports a disk with boot code and one full partition, so only a boot shows if it is good. */
  private Path publish(int version, String consoleText) throws IOException {
    byte[] data = new byte[3 * MIB];
    new Random(version).nextBytes(data);
    ByteBuffer disk = ByteBuffer.allocate(MIB + data.length).order(ByteOrder.LITTLE_ENDIAN);
    disk.put(HexFormat.of().parseHex(BOOT_CODE)).put((consoleText + "\n").getBytes(US_ASCII));
    // The MBR's first entry: active, of type Linux, with its first sector and its length.
    disk.position(446).putInt(0x80).putInt(0x83).putInt(MIB / SECTOR).putInt(data.length / SECTOR);
    disk.putShort(SECTOR - 2, (short) 0xaa55).put(MIB, data);
    Path file = Files.write(work.resolve("web-" + version + ".raw"), disk.array());
    cluster.client().importImage(NORTH, "web", file, "--wait");
    return file;
  }

  /** Makes one pass, as the host's timer does. Only the script's timeout differs from the guide. */
  private Terminal.Ended bootTest(int seconds) throws IOException {
    String text =
        PageCommands.find(
            "guides/templates.md", "qemu-system-x86_64", "timeout 300", "timeout " + seconds);
    Path script = Files.writeString(work.resolve("boot-test"), text);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return host.run(
        "image", "follow", "web", "--region=south", "--as=web-test", "--run=" + script, "--once");
  }

  private void assertOffered(Path disk, String... regions) throws IOException {
    for (String region : regions) {
      Path exported = work.resolve("exported.raw");
      Files.deleteIfExists(exported);
      cluster.client().exportImage("web", region, exported);
      assertThat(Files.mismatch(exported, disk)).as("%s offers %s", region, disk).isEqualTo(-1);
    }
  }

  private List<JsonNode> problems() {
    return cluster
        .client()
        .get("/v1/problems")
        .required("problems")
        .valueStream()
        .filter(problem -> problem.path("severity").asText().equals("NEEDS_PERSON"))
        .toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion);
  }
}
