package io.sealift.protocol.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What agents say has a length limit where it is read. */
class TextSanitizerTest {
  private static final String LONG = "x".repeat(1 << 20);
  private static final RegionId NORTH = new RegionId("north");
  private static final AgentId AGENT = new AgentId("agent-1");
  private static final AttemptId ATTEMPT = new AttemptId("a-1");
  private static final TaskHeader HEAD =
      new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-1"), NORTH);

  @Test
  void aLongReasonIsCutAndAShortOneIsKept() {
    assertThat(reason(LONG)).hasSize(1_000).endsWith("x…");
    assertThat(reason("x".repeat(1_000))).isEqualTo("x".repeat(1_000));
  }

  @Test
  void noCharacterIsCutInTwo() {
    assertThat(TextSanitizer.of("x" + "😀".repeat(1_000))).hasSize(1_000).endsWith("😀…");
    assertThat(TextSanitizer.of("😀".repeat(1_000))).hasSize(999).endsWith("😀…");
  }

  private static String reason(String text) {
    return new AttemptFailed(HEAD, ATTEMPT, AGENT, FailureCode.INTERNAL, new UntrustedText(text))
        .reason()
        .text();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\u0000",
        "\n",
        "\t",
        "\u001b[2J",
        "\u007f",
        "\u0085",
        "\u009b31m",
        "\u00ad",
        "\u061c",
        "\u200b",
        "\u200e",
        "\u2028",
        "\u2029",
        "\u202e",
        "\u2066",
        "\u3164",
        "\ufeff",
        "\ud800",
        "\udb40\udc41"
      })
  void noCharacterSteersATerminalOrAPage(String hostile) throws IOException {
    String text = "web" + hostile + "1";

    assertThat(TextSanitizer.isPrintable(text)).isFalse();
    assertThat(TextSanitizer.printable(text)).startsWith("web?").endsWith("1");
    assertThat(reason(text)).isEqualTo(TextSanitizer.printable(text));
    String json = StrictJson.mapper().writeValueAsString(text);
    assertThat(TextSanitizer.isPrintable(TextSanitizer.escapedJson(json))).isTrue();
    assertThat(StrictJson.mapper().readValue(TextSanitizer.escapedJson(json), String.class))
        .isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Größe 1", "東京", "کتاب\u200cها", "שלום", "👩\u200d👩\u200d👧"})
  void textOfAllLanguagesStays(String text) {
    assertThat(TextSanitizer.isPrintable(text)).isTrue();
    assertThat(TextSanitizer.printable(text)).isEqualTo(text);
  }

  @Test
  void manyProblemsAreCutToAFew() {
    SnapshotsVerified verified =
        new SnapshotsVerified(
            HEAD,
            ATTEMPT,
            AGENT,
            1,
            1,
            Collections.nCopies(
                10_000,
                new SnapshotVerificationProblem(
                    new SnapshotId("s-1"), true, new UntrustedText(LONG))));

    assertThat(verified.problems())
        .hasSize(100)
        .allSatisfy(problem -> assertThat(problem.reason().text()).hasSize(1_000));
  }

  @Test
  void anAgentWithALongKeyIsRefused() {
    Endpoint endpoint = new Endpoint("127.0.0.1", 7001);
    assertThatThrownBy(() ->
            new AgentMessage.AgentRegistered(
                AGENT,
                NORTH,
                TestMessages.STORE,
                ProgramRelease.CURRENT,
                endpoint,
                endpoint,
                Optional.empty(),
                "ab",
                LONG,
                "cd",
                1,
                1,
                false,
                1,
                1,
                "native",
                1,
                StoreStatus.directory("/store"),
                KeyProtection.DEFAULT,
                Instant.EPOCH,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 200 characters");
  }
}
