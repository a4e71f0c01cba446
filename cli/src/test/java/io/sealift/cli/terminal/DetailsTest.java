package io.sealift.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.api.ImageJson;
import io.sealift.api.JobJson;
import io.sealift.api.VersionApi.ImageFound;
import io.sealift.client.ApiJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DetailsTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static <T> T decoded(String json, Class<T> type) throws IOException {
    return ApiJson.decode(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8), type);
  }

  private static List<String> image(String keyFields) throws IOException {
    String image =
        """
        {'imageId':'m-1','region':'north','owner':'alice','sharedWith':[],'name':'web',
         'family':'web','version':7,'status':'AVAILABLE','progress':100,%s,
         'disks':[{'snapshotId':'s-1','sizeBytes':536870912,'storedBytes':1024}],
         'tags':{'os':'linux'},'createdAt':'2025-12-31T23:57:00.123456789Z'}
        """
            .formatted(keyFields);
    return Details.of(new ImageFound(decoded(image, ImageJson.class), List.of(), Optional.empty()))
        .lines(NOW);
  }

  @Test
  void anImageIsShownInWords() throws IOException {
    assertThat(image("'keyName':'default'"))
        .containsExactly(
            "Name      web",
            "Image id  m-1",
            "Region    north",
            "Owner     alice",
            "Version   7",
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
    assertThat(image("'keyName':'key-1','keyId':'key-1'"))
        .filteredOn(line -> line.contains("key-1"))
        .containsExactly("Key       key-1");
  }

  @Test
  void ratesAndTimesOfAJobHaveUnits() throws IOException {
    String job =
        """
        {'jobId':'j-1','account':'alice','kind':'COPY','state':'PARTIALLY_SUCCEEDED','priority':5,
         'maxBytesPerSecond':52428800,'createdAt':'2026-01-01T00:00:00Z','targets':[
          {'region':'south','snapshotIds':[],'mode':'VERBATIM','keyName':'default','attempts':1,
           'state':'CREATE_FAILED','progress':0,'bytesTotal':2048,'bytesDone':0,'etaSeconds':65,
           'disks':[],'failure':{'code':'NO_SPACE','message':'full','advice':''}}]}
        """;

    assertThat(Details.of(decoded(job, JobJson.class)).lines(NOW))
        .containsSubsequence(
            "State       partially succeeded",
            "Rate limit  50.0 MiB/s",
            "Targets",
            "  - Region     south",
            "    Size       2.0 KiB",
            "    Time left  1 min 5 s",
            "    Failure    full (NO_SPACE).");
  }
}
