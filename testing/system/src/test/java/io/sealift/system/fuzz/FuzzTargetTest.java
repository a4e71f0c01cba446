package io.sealift.system.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.decision.FuzzedEngine;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the targets of the fuzzer on fixed inputs. */
@Tag("gate")
class FuzzTargetTest {
  static List<FuzzTarget> targets() {
    return FuzzTarget.all();
  }

  /** A refused seed would leave the later checks unfuzzed. */
  @ParameterizedTest
  @MethodSource("targets")
  void everySeedIsAccepted(FuzzTarget target) throws Exception {
    assertThat(target.seeds().call())
        .isNotEmpty()
        .allSatisfy(seed -> assertThat(target.accepts(seed)).as(Seeds.text(seed)).isTrue());
  }

  @ParameterizedTest
  @MethodSource("targets")
  void anOddValueInAFieldBreaksNothing(FuzzTarget target) throws Exception {
    for (byte[] seed : target.seeds().call()) {
      for (OddValues.Place place : OddValues.places(seed)) {
        for (String value : OddValues.ALL) {
          var _ = target.accepts(OddValues.put(seed, place, value));
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("targets")
  void changedBytesBreakNothing(FuzzTarget target) throws Exception {
    List<byte[]> seeds = target.seeds().call();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 30; i++) {
      byte[] seed = seeds.get(i % seeds.size());
      byte[] input =
          Arrays.copyOf(seed, i % 3 == 0 ? 1 + random.nextInt(seed.length) : seed.length);
      input[random.nextInt(input.length)] = (byte) random.nextInt();
      var _ = target.accepts(input);
    }
  }

  @Test
  void aRefusalInAChannelIsOneLineOfPlainText() {
    assertThat(
            FuzzTarget.matching("read-answer")
                .get(0)
                .accepts(HexFormat.of().parseHex("0700040190071b")))
        .isFalse();
  }

  /**
   * Each line puts one value into the first seed of a target. Each input has once been a defect.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          grant           | .+                         | null
          survey-question | .+                         | null
          image-at-agent  | .+                         | null
          transfer-start  | .+                         | null
          agent-message   | (?<=controlEndpoint":")[^"]+ | a..b:1
          agent-message   | (?<=controlEndpoint":")[^"]+ | [:::]:1
          host-report     | (?<=version":)1            | -1
          host-report     | (?<=version":)1            | 1000000000
          greeting        | (?<=since":")[^"]+          | \\u001b[2J
          """)
  void anEarlierFindingIsRefused(String name, String place, String value) throws Exception {
    FuzzTarget target = FuzzTarget.matching(name).get(0);
    String seed = Seeds.text(target.seeds().call().get(0));

    assertThat(
            target.accepts(Seeds.bytes(seed.replaceFirst(place, Matcher.quoteReplacement(value)))))
        .isFalse();
  }

  @Test
  void theEngineDoesNotIgnoreTheSeeds() {
    assertThat(FuzzedEngine.validReports())
        .filteredOn(FuzzedEngine::counts)
        .extracting(report -> StrictJson.nameOf(report.getClass()))
        .contains(
            "target-prepared",
            "segment-sealed",
            "target-committed",
            "attempt-failed",
            "key-changed",
            "snapshots-verified",
            "snapshots-deleted",
            "manifest-page",
            "manifests-read",
            "damage-suspected");
  }

  @Test
  void aTargetFindsEachKindOfDefect() {
    Map<String, FuzzTarget.Decoder> defects =
        Map.of(
            "fails with", input -> input[1],
            "needs too much memory", input -> new byte[32 << 20],
            "plain text",
                input -> {
                  throw new IOException("two\nlines");
                });

    defects.forEach((words, decoder) ->
        assertThatThrownBy(() ->
                FuzzTarget.of("broken", List::of, decoder, IOException.class).accepts(new byte[1]))
            .hasMessageContaining(words));
  }
}
