package io.sealift.cli.command.vm;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.format.Qcow2FileWriter;
import io.sealift.client.nbd.NbdAddress;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJsonBuilder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VmDiskFileTest {
  @Test
  void aMovedKeyFileKeepsTheFieldsOfANewerRelease(@TempDir Path directory) throws Exception {
    Path disk = directory.resolve("vm.qcow2");
    Path file =
        Files.writeString(
            VmDiskFile.keyFileOf(disk),
            """
            {"version":1,"diskId":"00000000-0000-0000-0000-000000000001","imageId":"m-1",
             "image":"web:1","region":"north","later":7}
            """);
    ImageJson copy =
        ImageJsonBuilder.builder()
            .imageId(new ImageId("m-2"))
            .region(new RegionId("south"))
            .owner(new AccountId("acme"))
            .name("web")
            .version(1)
            .disks(List.of())
            .build();

    VmDiskFile moved = VmDiskFile.read(disk).moveTo(copy);

    assertThat(moved.content().region()).isEqualTo("south");
    assertThat(VmDiskFile.read(disk)).isEqualTo(moved);
    assertThat(file).content().contains("\"later\":7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-b base.raw -F raw"})
  void theCopyOfTheKeyFileSurvivesQemusChangesOfTheHeader(String backing, @TempDir Path directory)
      throws Exception {
    requirePrograms("qemu-img");
    Path disk = directory.resolve("vm.qcow2");
    shell(
        directory,
        "truncate -s 1M base.raw; qemu-img create -f qcow2 %s vm.qcow2 1M".formatted(backing));
    assertThatThrownBy(() -> VmDiskFile.readOrRecover(disk)).hasMessageContaining("no such file");
    String json =
        """
        {"version":1,"diskId":"00000000-0000-0000-0000-000000000001","imageId":"m-1",
         "image":"web:1","region":"north"}
        """;

    try (FileChannel file =
        FileChannel.open(disk, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      EmbeddedKeyFile.write(file, json.getBytes(StandardCharsets.UTF_8));
    }

    shell(
        directory,
        "qemu-img check vm.qcow2; qemu-img compare vm.qcow2 base.raw; mv base.raw"
            + " a-longer-name.raw; qemu-img rebase -u -b a-longer-name.raw -F raw vm.qcow2;"
            + " qemu-img snapshot -c s vm.qcow2; qemu-img resize vm.qcow2 1G");
    assertThat(VmDiskFile.readOrRecover(disk).content().image()).isEqualTo("web:1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s", "a-much-longer-name-of-the-socket"})
  void aDiskIsRelinkedOnlyToTheSameBytesAndOnlyWhileItIsUnused(
      String socket, @TempDir Path directory) throws Exception {
    requirePrograms("qemu-img");
    Path disk = directory.resolve("vm.qcow2");
    DiskDigest digest = new DiskDigest("sld1-" + "a".repeat(64));
    new Qcow2FileWriter(Files.createFile(disk), Optional.empty())
        .link(new NbdAddress("m-1/0/" + digest, directory.resolve("old.sock")), 1 << 20);
    byte[] before = Files.readAllBytes(disk);
    var backing =
        new BackingFile(new NbdAddress("m-2/0/" + digest, directory.resolve(socket)), 1 << 20);

    assertThatThrownBy(() -> backing.replaceIn(disk, new DiskDigest("sld1-" + "b".repeat(64))))
        .hasMessageContaining("is not linked to");
    try (var _ = BlockDeviceWriter.open(disk)) {
      assertThatThrownBy(() -> backing.replaceIn(disk, digest)).hasMessageContaining("stop its VM");
    }
    assertThat(disk).hasBinaryContent(before);

    backing.replaceIn(disk, digest);

    shell(directory, "qemu-img info vm.qcow2 >info");
    assertThat(directory.resolve("info"))
        .content()
        .contains("backing file: " + Qcow2FileWriter.backingName(backing.export()), "format: raw");
  }

  private static void shell(Path directory, String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
