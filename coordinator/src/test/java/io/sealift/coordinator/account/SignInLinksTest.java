package io.sealift.coordinator.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture;
import io.sealift.coordinator.api.WithApi;
import io.sealift.security.signature.BearerToken;
import io.sealift.security.signature.SignInLink;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The links of {@code sealift console}. */
final class SignInLinksTest extends WithApi {
  private String link() throws Exception {
    return api.post("/v1/sign-in-links", "").json().path("linkToken").asText();
  }

  private ApiFixture.Reply open(String link) throws Exception {
    return api.sendRaw(
        "POST",
        "/v1/sessions",
        "{\"linkToken\":\"%s\"}".formatted(link).getBytes(StandardCharsets.UTF_8),
        Map.of(
            "x-sealift-console",
            "1",
            "sec-fetch-site",
            "same-origin",
            "content-type",
            "application/json"));
  }

  @Test
  void aLinkWorksOnceAndIsNotRecorded() throws Exception {
    String link = link();

    assertThat(open(link).json().path("accountId").asText()).isEqualTo("alice");
    assertThat(open(link).status()).isEqualTo(401);
    assertThat(String.join("", api.audits.lines()))
        .contains("/v1/sign-in-links")
        .doesNotContain("sealift-link1");
  }

  @Test
  void aLinkThatAnotherCoordinatorAcceptedIsRefused() throws Exception {
    String link = link();
    api.nonceLog.claimedElsewhere("link " + SignInLink.parse(link).orElseThrow().linkId());

    assertThat(open(link).status()).isEqualTo(401);
  }

  @Test
  void withoutKafkaNoLinkWorks() throws Exception {
    String link = link();
    api.nonceLog.silent(true);

    assertThat(open(link).status()).isEqualTo(503);
  }

  @Test
  void aLinkEndsAfterTwoMinutes() throws Exception {
    String link = link();
    api.now = api.now.plusSeconds(120);

    assertThat(open(link).status()).isEqualTo(401);
  }

  @Test
  void nothingElseServesAsALink() throws Exception {
    Instant soon = api.now.plusSeconds(60);
    for (String text :
        List.of(
            "",
            link().replace("ak-alice", "ak-admin"),
            BearerToken.of(ApiFixture.ALICE_KEY, soon).text(),
            SignInLink.of(ApiFixture.DISABLED_KEY, "12345678", soon).text(),
            SignInLink.of(ApiFixture.ALICE_KEY, "12345678", soon.plusSeconds(3600)).text())) {
      assertThat(open(text).status()).as(text).isEqualTo(401);
    }
  }
}
