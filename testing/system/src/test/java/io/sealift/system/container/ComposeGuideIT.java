package io.sealift.system.container;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Imports and exports in the command line's container, as {@code docs/guides/containers.md}
 * describes them.
 */
@OnContainers
class ComposeGuideIT {
  private static final Path GUIDE = Path.of("../../docs/guides/containers.md");

  /** Two thirds of it are data, which is more than the container's memory. */
  private static final int MEBIBYTES = 780;

  private static final String OVF =
      """
      <Envelope xmlns="urn:ovf" xmlns:ovf="urn:ovf">
        <References><File ovf:id="f" ovf:href="disk.vmdk"/></References>
        <DiskSection><Disk ovf:diskId="d" ovf:fileRef="f" ovf:capacity="2097152"/></DiskSection>
        <VirtualSystem/>
      </Envelope>
      """;

  @TempDir(factory = OnDisk.class)
  Path directory;

  /**
   * The usual temporary directory may be in memory, where an export counts against the container's
   * limit.
   */
  static final class OnDisk implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "compose-guide");
    }
  }

  @BeforeEach
  void requireQemuImg() {
    requirePrograms("qemu-img");
  }

  private static String printedCommands() throws IOException {
    return Stream.of(Files.readString(GUIDE).split("```"))
        .filter(block -> block.contains("sealift compose image import"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aDiskMayBeLargerThanTheContainersMemory(ComposeCluster cluster) throws IOException {
    Path disk = DiskImages.write(directory.resolve("disk.raw"), MEBIBYTES, 42);
    cluster.shell(directory, "qemu-img convert -f raw -O qcow2 disk.raw files/large.qcow2");
    String config = cluster.compose("--profile", "command-line", "config", "--format", "json");
    assertThat(StrictJson.mapper().readTree(config).at("/services/sealift/mem_limit").asLong())
        .isBetween(1L, Files.size(directory.resolve("files/large.qcow2")));

    cluster.shell(directory, "./sealift compose image import large.qcow2 --region north");
    cluster.shell(directory, "./sealift compose image export large --output large.raw");

    DiskImages.assertSame(directory.resolve("files/large.raw"), disk);
  }

  @Test
  void thePrintedCommandsWork(ComposeCluster cluster) throws IOException {
    Path disk = DiskImages.write(directory.resolve("disk.raw"), 12, 41);
    cluster.shell(directory, "qemu-img convert -f raw -O qcow2 disk.raw web.qcow2");

    cluster.shell(directory, printedCommands());

    Path exported = directory.resolve("files/web.raw");
    DiskImages.assertSame(exported, disk);
    assertThat(Files.getOwner(exported)).isEqualTo(Files.getOwner(disk));
  }

  @Test
  void aUserWithoutANameImportsEveryFormatAndAUrl(ComposeCluster cluster) throws IOException {
    requirePrograms("xz", "zstd", "bzip2");
    Files.writeString(directory.resolve("disk.ovf"), OVF);
    DiskImages.write(directory.resolve("disk.raw"), 2, 43);

    cluster.shell(
        directory,
        """
        truncate -s 2M disk.raw
        for format in qcow2 vmdk vhdx vdi; do qemu-img convert -O $format disk.raw files/disk.$format; done
        qemu-img convert -O vpc -o force_size=on disk.raw files/disk.vhd
        for program in gzip xz zstd bzip2; do $program --keep files/disk.qcow2; done
        tar -cf files/disk.ova disk.ovf -C files disk.vmdk
        if [ "$(id -u)" = 0 ]; then
          chown -R 4321:4321 client files
        fi
        """);
    Terminal.Ended converted =
        cluster.shell(
            directory,
            """
            ./sealift compose image import disk.ova --region north --name formats \\
              --data-disk=disk.{vmdk,vhd,vhdx,vdi,qcow2.{xz,zst,bz2}}
            """);
    assertThat(converted.err()).doesNotContain("sandbox");

    byte[] packed = Files.readAllBytes(directory.resolve("files/disk.qcow2.gz"));
    String host =
        cluster
            .docker()
            .call(
                "network",
                "inspect",
                "--format",
                "{{(index .IPAM.Config 0).Gateway}}",
                cluster.network("edge"));
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getAllByName(host)[0], 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, packed.length);
            exchange.getResponseBody().write(packed);
          }
        });
    server.start();
    try {
      cluster.shell(
          directory,
          """
          sealift() { ./sealift compose "$@" --region north; }
          sealift image import http://%s:%d/disk.qcow2.gz --checksum sha256:%s --name fetched
          sealift image export fetched --output fetched.raw
          """
              .formatted(host, server.getAddress().getPort(), Hashes.sha256Hex(packed)));
    } finally {
      server.stop(0);
    }

    Path files = directory.resolve("files");
    DiskImages.assertSame(files.resolve("fetched.raw"), directory.resolve("disk.raw"));
    assertThat(Files.getOwner(files.resolve("fetched.raw"))).isEqualTo(Files.getOwner(files));
    assertThat(files.resolve(".cache/sealift/downloads")).isDirectory();
  }
}
