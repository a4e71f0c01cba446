package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.ApiFixture.ADMIN_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.Region;
import io.sealift.model.AccountId;
import io.sealift.protocol.api.SiteApi.Joining;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.authority.JoinToken;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The request with which a new machine gets its certificate. */
final class JoinRouteTest {
  @Test
  void aClockBefore2026SignsNothingAndKeepsTheToken(@TempDir Path directory) throws Exception {
    try (ApiFixture api = new ApiFixture(directory)) {
      byte[] request = request(api);

      api.now = Instant.parse("2025-12-31T23:59:59Z");
      ApiFixture.Reply refused = join(api, request);

      assertThat(refused.status()).isEqualTo(409);
      assertThat(refused.message()).contains("clock shows 2025-12-31 23:59 UTC; correct it first");
      assertThat(api.engine.sent()).isEmpty();

      api.now = FakeJournal.NOW;
      assertThat(join(api, request).text()).contains("BEGIN CERTIFICATE");
    }
  }

  private static byte[] request(ApiFixture api) throws Exception {
    JoinToken token = new JoinToken("a".repeat(43), "s".repeat(24));
    var stored =
        new JoinTokens.Token(
            token.id(),
            api.now.plusSeconds(60),
            new AccountId("admin"),
            ADMIN_KEY.id(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    api.cluster.put(
        api.replica
            .<JoinTokens>read(
                state -> JoinTokens.of(state, Region.active(state, FakeJournal.EAST).orElseThrow()))
            .withTokens(List.of(stored)));
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    keys.initialize(new ECGenParameterSpec("secp256r1"));
    String key =
        Base64.getEncoder().encodeToString(keys.generateKeyPair().getPublic().getEncoded());
    return StrictJson.mapper().writeValueAsBytes(new Joining(token.text(), key, Optional.empty()));
  }

  private static ApiFixture.Reply join(ApiFixture api, byte[] request) throws Exception {
    return api.sendRaw("POST", "/v1/join", request, Map.of("content-type", "application/json"));
  }
}
