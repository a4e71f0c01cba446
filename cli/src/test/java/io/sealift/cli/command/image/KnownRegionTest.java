package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.WithCoordinator;
import io.sealift.cli.argument.RegionResolver;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.report.UserMessages;
import io.sealift.client.site.SiteRequestRouter;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.model.RegionId;
import io.sealift.security.signature.AccessKey;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Commands find their region, and never guess it. */
final class KnownRegionTest extends WithCoordinator {
  private ApiClient client() {
    return new ApiClient(
        new ClientSettings(URI.create(proxy.endpoint()), key), Duration.ofSeconds(30), line -> {});
  }

  private void useKeyOfWest() {
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode created = json("account key-create alice --allow pull --region west");
    key =
        new AccessKey(created.get("accessKeyId").asText(), created.get("accessKeySecret").asText());
  }

  @Test
  void aNewVersionGoesWhereTheLastOneWasImported() throws Exception {
    engine.imported(ALICE, "south", "web");
    json("image replicate web --to all");

    assertThat(RegionResolver.forNewVersion(client(), Optional.empty(), "web")).isEqualTo("south");
  }

  @Test
  void aReaderTakesTheOnlyCopyAndListsSeveral() throws Exception {
    imported("web");
    assertThat(RegionResolver.forReading(client(), Optional.empty(), "web")).contains("north");

    json("image replicate web --to west");

    assertEnded(run("image export web -o never.raw"), 2, "one of the regions: north, west");
  }

  @Test
  void aHostKnowsItsRegionWithoutTheHeadOffice() throws Exception {
    useKeyOfWest();
    SiteRequestRouter sites =
        new SiteRequestRouter(
            client().withTimeout(Duration.ZERO), Map.of(), UserMessages.to(line -> {}));
    assertThat(sites.regions()).containsExactly("west");
    proxy.refuse("GET .*", 503, 1000);

    assertThat(RegionResolver.ofHost(sites)).isEqualTo("west");
  }

  @Test
  void aNewHostWaitsForACopyThatHasNotBegun() throws Exception {
    imported("web");
    engine.stop("west");
    json("image replicate web --to all");
    useKeyOfWest();
    List<String> lines = new ArrayList<>();
    UserMessages messages =
        UserMessages.to(line -> {
          lines.add(line);
          engine.recover("west");
        });

    new FollowedImageLookup(client(), "web").await(new RegionId("west"), messages);

    assertThat(lines.get(0)).startsWith("waiting for web to arrive in west");
    assertThat(json("image show web").get("status").asText()).isEqualTo("AVAILABLE");
  }
}
