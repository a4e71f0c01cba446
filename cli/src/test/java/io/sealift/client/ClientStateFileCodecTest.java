package io.sealift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.follow.DiskBus;
import io.sealift.model.digest.DiskDigest;
import io.sealift.model.digest.ImageDigest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of the command line after a downgrade. */
final class ClientStateFileCodecTest {
  private record Content(
      Optional<DiskBus> bus, Optional<ImageDigest> image, Optional<DiskDigest> disk) {}

  private static final Content EMPTY =
      new Content(Optional.empty(), Optional.empty(), Optional.empty());

  @ParameterizedTest
  @CsvSource({"needsRelease, 99.0.0", "bus, NVME", "image, sl2-ab", "disk, sld10-ab"})
  void aNewerFileIsNeitherMissingNorReplaced(String field, String value, @TempDir Path directory)
      throws IOException {
    String json = ApiJson.line(Map.of(field, value));
    var file =
        ClientStateFileCodec.file(Files.writeString(directory.resolve("f"), json), Content.class);

    assertThatThrownBy(file::readUnlessDamaged).hasMessageStartingWith(file.path() + " needs ");
    assertThatThrownBy(() -> file.update(EMPTY)).isInstanceOf(UpgradeNeededException.class);
    assertThat(file.path()).hasContent(json);
  }

  @Test
  void aWriteKeepsOnlyUnknownFields(@TempDir Path directory) throws IOException {
    String json = ApiJson.line(Map.of("bus", "SATA", "later", 1));
    var file =
        ClientStateFileCodec.file(Files.writeString(directory.resolve("f"), json), Content.class);
    assertThat(file.read().orElseThrow().bus()).contains(DiskBus.SATA);

    file.update(EMPTY);

    assertThat(ApiJson.toStringMap(file.read().orElseThrow())).isEqualTo(Map.of("later", "1"));
  }

  @Test
  void newerContextsAreNotDamaged(@TempDir Path directory) throws IOException {
    Files.writeString(
        Files.createDirectory(directory.resolve("sealift")).resolve("contexts.json"),
        "{\"needsRelease\":\"99.0.0\"}");

    assertThatThrownBy(() -> SavedContexts.of(Map.of("XDG_CONFIG_HOME", directory.toString())))
        .hasMessageContaining("needs Sealift 99.0.0")
        .hasMessageNotContaining("damaged");
  }
}
