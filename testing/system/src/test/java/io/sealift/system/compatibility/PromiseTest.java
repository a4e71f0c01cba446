package io.sealift.system.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** If one of these tests fails, change the code, and never the recording. */
@Tag("gate")
class PromiseTest {
  /** Parts that no guide has shown. The changelog names those that a user could have seen. */
  private static final Pattern ANNOUNCED_REMOVALS =
      Pattern.compile(
          String.join(
              "|",
              "sealift image (un)?share has lost --(with|to|from|account):value",
              ".* has lost \\+?(ignoredBy|consumerGroups|comparesDisks)(:.*)?",
              "message .* has lost (readsPeers|limitsSending|isRepair):boolean",
              "problem codes has lost \"SEND_LIMIT_IGNORED\""));

  static List<Recording> releases() throws IOException {
    return Recording.all();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void interfacesOnlyGrow(Recording release) throws Exception {
    Surface old =
        Surface.parse(
            Files.readAllLines(release.interfaces()).stream()
                .filter(line -> !line.matches("message (report|ticket|grant|key-trial)[ ./].*"))
                .toList());

    assertThat(old.parts()).containsKeys("sealift image import", "rest post /v1/jobs");
    assertThat(ProgramSurface.read().breaksOf(old)).allMatch(ANNOUNCED_REMOVALS.asMatchPredicate());
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyMessageThatIsStoredOrReachesAHostIsStillRead(Recording release) throws IOException {
    assertThat(Files.readAllLines(release.messages()))
        .filteredOn(line -> !KeptMessages.BOUND_TO_PROTOCOL.contains(line.split(" ", 2)[0]))
        .isNotEmpty()
        .allSatisfy(KeptMessages::assertReadable);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aRecordingIsNeverEdited(Recording release) throws IOException {
    assertThat(release.presentChecksums()).isEqualTo(Files.readAllLines(release.checksums()));
    if (release.isTagged()) {
      Shell.run(
          "git",
          "diff",
          "--exit-code",
          "--stat",
          release.tag(),
          "--",
          release.directory().toString());
    }
  }

  @Test
  void aReleaseHasItsRecording() throws IOException {
    String version = ProgramRelease.CURRENT.version().text();

    assertThat(releases())
        .map(Recording::toString)
        .as("see 'Record a release' in the guide for contributors")
        .contains("0.1.0", version.contains("-") ? "0.1.0" : version);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sealift image melt =                  | is gone
          sealift status = --colour             | has lost --colour
          sealift server init =                 | now requires --host
          json sealift image verify = +failure  | has lost +failure
          exit codes = REFUSED:7                | has lost REFUSED:7
          problem codes = "FLOOD"               | has lost "FLOOD"
          settings kafka = broker.colour        | has lost broker.colour
          rest answer Account = role:integer    | has lost role:integer
          rest post /v1/jobs =                  | now requires body
          message copy-request =                | now requires requestToken
          """)
  void eachKindOfBreakIsFound(String oldLine, String found) throws Exception {
    assertThat(ProgramSurface.read().breaksOf(Surface.parse(List.of(oldLine))))
        .anyMatch(text -> text.endsWith(found));
  }

  @Test
  void newPartsAndFewerDemandsBreakNothing() {
    Surface now = Surface.parse(List.of("copy = --to --wait", "move = --to !--to"));

    assertThat(now.breaksOf(Surface.parse(List.of("copy = --to !--to")))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "view {\"version\":1,\"type\":\"diagnosis-wanted\",\"request\":7,\"lost\":1}",
        "disk-key e30="
      })
  void anUnreadableMessageIsFound(String line) {
    assertThatThrownBy(() -> KeptMessages.assertReadable(line))
        .isInstanceOfAny(MessageFormatException.class, AssertionError.class);
  }
}
