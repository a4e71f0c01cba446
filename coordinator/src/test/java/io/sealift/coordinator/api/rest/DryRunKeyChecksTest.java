package io.sealift.coordinator.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.protocol.api.JobApi.KeyCheck;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.message.KeyTestRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What becomes of a plan when its keys are tried. */
class DryRunKeyChecksTest {
  private static final AccountId ALICE = new AccountId("alice");
  private static final TraceParent TRACE =
      TraceParent.parse("00-" + "1".repeat(32) + "-" + "2".repeat(16) + "-01").orElseThrow();

  private final List<KeyTestRequest> asked = new ArrayList<>();
  private final Map<String, Optional<FailureCode>> answers =
      Map.of(
          "east", Optional.empty(),
          "west", Optional.of(FailureCode.KEY_DISABLED),
          "south", Optional.of(FailureCode.NO_AGENT));

  private static PlannedTarget target(
      String region, Optional<KeyReference> key, Optional<TargetProblem> problem) {
    return new PlannedTarget(
        new RegionId(region),
        false,
        1,
        0,
        key,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        problem,
        List.of(),
        Optional.empty());
  }

  private List<PlannedTarget> tried(PlannedTarget... targets) {
    DryRunKeyChecks trials =
        new DryRunKeyChecks((region, request, trace) -> {
          asked.add(request);
          return CompletableFuture.completedFuture(
              answers.getOrDefault(region.value(), Optional.empty()));
        });
    return trials.checkKeys(ALICE, TRACE, List.of(targets)).toCompletableFuture().join();
  }

  @Test
  void eachTargetTellsWhetherItsKeyWorks() {
    KeyReference key = new KeyReference("key-1");
    List<PlannedTarget> targets =
        tried(
            target("east", Optional.empty(), Optional.empty()),
            target("west", Optional.of(key), Optional.empty()),
            target("south", Optional.of(KeyReference.SERVICE), Optional.empty()));

    assertThat(targets)
        .extracting(target -> target.keyCheck().orElseThrow())
        .containsExactly(KeyCheck.WORKS, KeyCheck.REFUSED, KeyCheck.UNANSWERED);
    assertThat(targets.get(1).problem().orElseThrow().field()).isEqualTo("targets[1].keyId");
    assertThat(targets.get(1).problem().orElseThrow().code()).isEqualTo("KEY_DISABLED");
    assertThat(targets.get(2).problem()).as("the copy waits for an agent").isEmpty();
    assertThat(asked)
        .containsExactly(
            new KeyTestRequest(ALICE, KeyReference.DEFAULT),
            new KeyTestRequest(ALICE, key),
            new KeyTestRequest(ALICE, KeyReference.SERVICE));
  }

  @Test
  void aTargetThatHasAProblemIsLeftAlone() {
    PlannedTarget refused =
        target(
            "east",
            Optional.empty(),
            Optional.of(new TargetProblem("targets[0].name", "INVALID", "")));

    assertThat(tried(refused)).containsExactly(refused);
    assertThat(asked).isEmpty();
  }
}
