package io.sealift.cli.command.vm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.cli.FakeAgent;
import io.sealift.cli.WithLyingAgent;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.remote.RemoteImage;
import io.sealift.client.remote.RemoteImagePool;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.ImageId;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A VM reads from an agent that lies. */
@Tag("gate")
class LyingAgentVmTest extends WithLyingAgent {
  private final List<String> notes = new CopyOnWriteArrayList<>();

  private RemoteImagePool host() {
    ApiClient client =
        new ApiClient(new ClientSettings(URI.create(proxy.endpoint() + "/"), key), Duration.ZERO);
    return new RemoteImagePool(
        new SiteRequestRouter(client, Map.of(), UserMessages.to(notes::add)),
        "a",
        any -> true,
        UserMessages.to(notes::add));
  }

  private byte[] readAsVm() throws FailureException {
    try (RemoteImagePool images = host();
        RemoteImage image = images.open(imageId())) {
      byte[] bytes = new byte[1 << 20];
      image.disk(0, Optional.empty()).read(0, bytes, 0, bytes.length);
      return bytes;
    }
  }

  @ParameterizedTest
  @MethodSource("lies")
  void aVmReadsFromAnotherRegion(FakeAgent.Lie lie, Forgery forgery) throws Exception {
    json("image copy golden --to b");
    lie(lie, forgery);

    assertThat(Arrays.mismatch(readAsVm(), Files.readAllBytes(system))).isEqualTo(-1);
    assertThat(notes).filteredOn(line -> line.contains("region a has wrong data")).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aReadWithoutAnotherCopyFails(FakeAgent.Lie lie) {
    lie(lie, Forgery.OTHER_BYTE);

    assertThatThrownBy(this::readAsVm)
        .isInstanceOf(FailureException.class)
        .hasMessageContaining("region a");
  }

  @ParameterizedTest
  @EnumSource(names = {"BLOCKS", "REFUSAL"})
  void aVmStillReadsTheOtherBlocksOfTheOnlyCopy(FakeAgent.Lie lie) throws Exception {
    lie(lie, Forgery.OTHER_BYTE);
    byte[] block = new byte[BLOCK];

    try (RemoteImagePool images = host();
        RemoteImage image = images.open(imageId())) {
      for (int reads = 0; reads < 3; reads++) {
        assertThatThrownBy(() -> image.disk(0, Optional.empty()).read(9 * BLOCK, block, 0, BLOCK))
            .isInstanceOfSatisfying(
                FailureException.class,
                e -> assertThat(e.code()).isEqualTo(FailureCode.SOURCE_CORRUPT));
      }
      image.disk(0, Optional.empty()).read(0, block, 0, BLOCK);
    }

    assertThat(block).isEqualTo(Arrays.copyOf(Files.readAllBytes(system), BLOCK));
    assertThat(proxy.bodies("POST .*/mismatch")).hasSize(1);
  }

  private ImageId imageId() {
    return new ImageId(json("image show golden:1 --region a").findValue("imageId").asText());
  }
}
