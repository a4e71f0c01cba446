package io.sealift.site.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedRegionTest {
  @Test
  void aRegionThatLeavesItsBucketDropsTheOtherS3Settings(@TempDir Path home) throws Exception {
    SavedRegion region = new SavedRegion(home);
    region.save(
        region.change(
            Map.of("s3.url", "s3://images/south", "s3.region", "here"),
            Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b")));
    assertThat(region.read().files()).containsKey("s3.credentials-file");

    region.save(region.change(Map.of("s3.url", ""), Map.of()));

    assertThat(region.read().bucket()).isEmpty();
  }
}
