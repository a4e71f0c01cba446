package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithCoordinator;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.ImageJson;
import io.sealift.protocol.api.JobJson;
import io.sealift.protocol.api.VersionApi.ImageFound;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResourceDetailFormatterTest extends WithCoordinator {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private List<String> image(String region) throws IOException {
    ImageJson image = decoded("image show web --region " + region, "", ImageJson.class);
    return ResourceDetailFormatter.of(new ImageFound(image, List.of(), Optional.empty()))
        .lines(NOW);
  }

  @Test
  void anImageIsShownInWords() throws IOException {
    imported("web");
    json("image copy web --to south --tag os=linux");
    proxy.alter(
        "GET /v1/lookup",
        found -> found.withObject("/image").put("createdAt", "2025-12-31T23:57:00.123456789Z"));

    assertThat(image("south"))
        .map(line -> line.replaceAll("[0-9a-f]{64}", "HEX").replaceAll("-\\w{20}", "-ID"))
        .containsExactly(
            "Name             web",
            "Image id         m-ID",
            "Region           south",
            "Owner            alice",
            "Version          1",
            "Digest           sl1-HEX",
            "Status           available",
            "Progress         100%",
            "Key              default",
            "Tags             os=linux",
            "Created          2 min ago (2025-12-31 23:57 UTC)",
            "Source region    north",
            "Source image id  m-ID",
            "Origin           copy",
            "Job id           j-ID",
            "Disks",
            "  - Snapshot id  s-ID",
            "    Disk size    1.0 MiB",
            "    Stored       16.4 KiB",
            "    Added        16.4 KiB",
            "    Disk digest  sld1-HEX");
  }

  @Test
  void theKeyOfAnEncryptedImageIsNamedOnce() throws IOException {
    imported("web");
    String keyId = json("key create --region south").get("keyId").asText();
    json("image copy web --to south=" + keyId);

    assertThat(image("south"))
        .filteredOn(line -> line.contains(keyId))
        .containsExactly("Key              " + keyId);
  }

  @Test
  void ratesAndTimesOfAJobHaveUnits() throws IOException {
    engine.hold("south");
    String id = copying("south,west --max-rate 50MiB");
    engine.fail("south", FailureCode.KEY_DISABLED);
    proxy.alter("GET /v1/jobs/.*", job -> job.withObject("/targets/0").put("etaSeconds", 65));

    assertThat(ResourceDetailFormatter.of(decoded("job show " + id, "", JobJson.class)).lines(NOW))
        .containsSubsequence(
            "State            partially succeeded",
            "Rate limit       50.0 MiB/s",
            "Targets",
            "  - Region        south",
            "    Size          400 B",
            "    Time left     1 min 5 s",
            "    Failure       region south reports: \"because\" (KEY_DISABLED). Enable the key,"
                + " then retry this target.");
  }
}
