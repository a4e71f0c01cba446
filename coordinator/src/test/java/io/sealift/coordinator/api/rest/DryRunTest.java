package io.sealift.coordinator.api.rest;

import static io.sealift.coordinator.api.FakeJournal.EAST;
import static io.sealift.coordinator.api.FakeJournal.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.api.ApiFixture.Reply;
import io.sealift.coordinator.api.FakeJournal;
import io.sealift.coordinator.api.WithApi;
import io.sealift.model.KeyReference;
import io.sealift.protocol.api.BaseJson;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a copy would come to, as the API tells it. */
final class DryRunTest extends WithApi {
  private static final String COPY =
      """
      {"requestToken":"t-1","region":"west","imageId":"m-source","targets":[{"region":"east"}],\
      "dryRun":true}\
      """;

  private void planned(Optional<TargetProblem> problem) {
    PlannedTarget target =
        new PlannedTarget(
            EAST,
            false,
            17,
            3,
            Optional.of(KeyReference.SERVICE),
            Optional.empty(),
            Optional.of(new BaseJson("m-old", "web:1")),
            Optional.of(5L),
            Optional.of(4L),
            Optional.of(14L),
            Optional.of(50L),
            Optional.of(9L),
            Optional.empty(),
            problem,
            List.of(),
            Optional.empty());
    api.dryRun = (state, account, request) -> List.of(target);
  }

  @Test
  void itChangesNothingAndSaysThatNobodyTriedTheKey() throws Exception {
    planned(Optional.empty());
    // Nothing listens where this one says it does.
    api.agents.recordRegistration(FakeJournal.agent("east-1", EAST, 2), NOW);
    Reply reply = api.post("/v1/jobs", COPY);

    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.text())
        .isEqualTo(
            """
            {"dryRun":true,"targets":[{"region":"east","present":false,"bytes":17,"queuePlace":3,\
            "keyId":"alias/acs/ecs","base":{"id":"m-old","name":"web:1"},\
            "estimatedTransferBytes":5,\
            "estimatedSeconds":4,"estimatedFullSeconds":14,"storeFreeBytes":50,\
            "estimatedAddedBytes":9,\
            "keyCheck":"UNANSWERED","route":[]}]}\
            """);
    assertThat(api.engine.sent()).allMatch(sent -> sent.conditions().dryRun());
  }

  @Test
  void aTargetWithAProblemIsNoRefusalOfTheRequest() throws Exception {
    planned(Optional.of(new TargetProblem("targets[0].name", "INVALID", "too short")));
    Reply reply = api.post("/v1/jobs", COPY);

    assertThat(reply.status()).isEqualTo(200);
    assertThat(reply.json().at("/targets/0/problem").toString())
        .isEqualTo(
            """
            {"field":"targets[0].name","code":"INVALID","message":"too short"}\
            """);
  }

  @Test
  void aProblemNamesAPublishedReason() throws Exception {
    Refusal refusal = Refusal.of(RefusalReason.NOT_AT_HUB, "targets[0]", "west", "south", "south");
    planned(Optional.of(TargetProblem.of(refusal)));

    assertThat(api.post("/v1/jobs", COPY).json().at("/targets/0/problem/reason").asText())
        .isEqualTo("NOT_AT_HUB");
  }
}
