package io.sealift.cli.command.vm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.cli.WithCoordinator;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.api.MemoryCoordinator;
import io.sealift.protocol.api.ImageHoldApi;
import io.sealift.security.signature.AccessKey;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Which access keys can remove the hold of a linked disk. */
class ForeignHoldTest extends WithCoordinator {
  private AccessKey created(String command) {
    key = MemoryCoordinator.ADMINISTRATOR;
    JsonNode made = json(command);
    return new AccessKey(made.get("accessKeyId").asText(), made.get("accessKeySecret").asText());
  }

  /** Adds a hold, and returns the command that removes it. */
  private String hold(AccessKey host, String image, String path) throws Exception {
    ApiClient client =
        new ApiClient(
            new ClientSettings(URI.create(proxy.endpoint() + "/"), host), Duration.ofMinutes(1));
    ImageHoldApi.NewHold hold =
        new ImageHoldApi.NewHold(new UUID(0, 1).toString(), "pve1", path, Optional.empty());
    return "disk detach --image %s --hold %s"
        .formatted(image, client.call(ImageHoldApi.ADD_HOLD.of(image), hold).holdId());
  }

  @Test
  void onlyItsKeyASuccessorOrAKeyWithoutAScope() throws Exception {
    String image = imported("web");
    AccessKey host = created("account key-create alice --allow pull");
    String first = hold(host, image, "/vm1");
    String second = hold(host, image, "/vm2");
    String third = hold(host, image, "/vm3");

    key = created("account key-create alice --allow push");
    assertEnded(run(first), 4, "another access key has added the hold of pve1:/vm1");

    key = host;
    json(first);
    key = created("account key-rotate alice " + host.id());
    json(second);
    key = MemoryCoordinator.ALICE;
    json(third);
    assertThat(json("image show " + image).path("holds")).isEmpty();
  }
}
