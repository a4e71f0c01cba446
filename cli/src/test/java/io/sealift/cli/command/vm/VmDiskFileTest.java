package io.sealift.cli.command.vm;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.ImageJsonBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
