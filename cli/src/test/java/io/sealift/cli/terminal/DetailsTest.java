package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DetailsTest {
  private final Details details = new Details(Instant.parse("2026-01-01T00:00:00Z"));

  @Test
  void anImageIsShownInWords() throws IOException {
    String image =
        """
        {"imageId":"m-1","region":"north","sharedWith":[],"name":"web","status":"AVAILABLE",\
        "progress":100,"family":"web","keyName":"default","disks":[{"snapshotId":"s-1","sizeBytes":536870912,\
        "storedBytes":1024}],"tags":{"os":"linux"},"createdAt":"2025-12-31T23:57:00.123456789Z"}\
        """;

    assertThat(details.of(StrictJson.mapper().readTree(image)))
        .containsExactly(
            "Name      web",
            "Image id  m-1",
            "Region    north",
            "Status    available",
            "Progress  100%",
            "Key       default",
            "Tags      os=linux",
            "Created   2 min ago (2025-12-31 23:57 UTC)",
            "Disks",
            "  - Snapshot id  s-1",
            "    Disk size    512.0 MiB",
            "    Stored       1.0 KiB");
  }

  @Test
  void theKeyOfAnEncryptedImageIsNamedOnce() throws IOException {
    String image = "{\"keyName\":\"key-1\",\"keyId\":\"key-1\"}";

    assertThat(details.of(StrictJson.mapper().readTree(image))).containsExactly("Key  key-1");
  }

  @Test
  void ratesAndTimesOfAJobHaveUnits() throws IOException {
    String job =
        """
        {"state":"PARTIALLY_SUCCEEDED","maxBytesPerSecond":52428800,"targets":[{"region":"south",\
        "bytesTotal":2048,"etaSeconds":65,"failure":{"code":"NO_SPACE","message":"full"}}]}\
        """;

    assertThat(details.of(StrictJson.mapper().readTree(job)))
        .containsExactly(
            "State       partially succeeded",
            "Rate limit  50.0 MiB/s",
            "Targets",
            "  - Region     south",
            "    Size       2.0 KiB",
            "    Time left  1 min 5 s",
            "    Failure    full (NO_SPACE).");
  }
}
