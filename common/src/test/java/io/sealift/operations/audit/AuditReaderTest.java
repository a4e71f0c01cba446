package io.sealift.operations.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.audit.AuditEntry.Outcome;
import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditReaderTest {
  private static final int MAX = 1_000;

  @TempDir private Path directory;

  private Path file(int number) {
    return directory.resolve(number == 0 ? "audit.jsonl" : "audit.jsonl." + number);
  }

  private void write(int number, String... lines) throws IOException {
    Files.write(file(number), List.of(lines), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private static String line(String id, Outcome outcome, String account) {
    return line("12:00:00", id, outcome, account);
  }

  private static String line(String time, String id, Outcome outcome, String account) {
    return "{\"time\":\"2026-03-01T%sZ\",\"id\":\"%s\",\"who\":{\"account\":\"%s\"},\"outcome\":\"%s\"}"
        .formatted(time, id, account, outcome);
  }

  private Found find(Optional<Outcome> outcome, String text, String before, int limit)
      throws IOException {
    return find(MAX, outcome, text, before, limit);
  }

  private Found find(
      int mostLookedAt, Optional<Outcome> outcome, String text, String before, int limit)
      throws IOException {
    return new AuditReader(file(0), 3, mostLookedAt)
        .find(
            new Question(
                outcome,
                Optional.of(text).filter(given -> !given.isEmpty()),
                Optional.of(before).filter(given -> !given.isEmpty()),
                Optional.of(limit),
                Optional.empty()));
  }

  private static List<String> ids(Found found) {
    return found.records().stream().map(each -> each.path("id").asText()).toList();
  }

  private void writeFive() throws IOException {
    write(2, line("r-1", Outcome.ACCEPTED, "alice"));
    write(1, line("r-2", Outcome.DENIED, "bob"), line("r-3", Outcome.ACCEPTED, "alice"));
    write(0, line("r-4", Outcome.FAILED, "alice"), line("r-5", Outcome.ACCEPTED, "bob"));
  }

  @Test
  void theNewestComesFirstThroughAllFiles() throws IOException {
    writeFive();

    Found all = find(Optional.empty(), "", "", 10);

    assertThat(ids(all)).containsExactly("r-5", "r-4", "r-3", "r-2", "r-1");
    assertThat(all.next()).isEmpty();
    assertThat(all.records().get(0).at("/who/account").asText()).isEqualTo("bob");
  }

  @Test
  void onePartFollowsTheOther() throws IOException {
    writeFive();
    List<String> seen = new ArrayList<>();
    String before = "";

    for (int parts = 0; parts < 3; parts++) {
      Found part = find(Optional.empty(), "", before, 2);
      seen.addAll(ids(part));
      before = part.next().orElse("");
    }

    assertThat(seen).containsExactly("r-5", "r-4", "r-3", "r-2", "r-1");
    assertThat(before).isEmpty();
  }

  @Test
  void recordsOfBothFilesComeInTheOrderOfTheirTimes() throws IOException {
    write(1, line("12:00:00", "r-1", Outcome.ACCEPTED, "alice"));
    write(
        0,
        line("12:00:00.5", "r-3", Outcome.ACCEPTED, "alice"),
        line("12:00:02", "r-5", Outcome.ACCEPTED, "alice"));
    Files.write(
        directory.resolve("audit-other.jsonl"),
        List.of(
            line("12:00:00.25", "r-2", Outcome.DENIED, "bob"),
            line("12:00:01.000001", "r-4", Outcome.DENIED, "bob")));

    Found first = find(Optional.empty(), "", "", 2);
    Found second = find(Optional.empty(), "", first.next().orElseThrow(), 2);
    Found third = find(Optional.empty(), "", second.next().orElseThrow(), 2);

    assertThat(ids(first)).containsExactly("r-5", "r-4");
    assertThat(ids(second)).containsExactly("r-3", "r-2");
    assertThat(ids(third)).containsExactly("r-1");
    assertThat(third.next()).isEmpty();
  }

  @Test
  void onlyWhatIsAskedForIsShown() throws IOException {
    writeFive();

    assertThat(ids(find(Optional.of(Outcome.ACCEPTED), "", "", 10)))
        .containsExactly("r-5", "r-3", "r-1");
    assertThat(ids(find(Optional.empty(), "ALICE", "", 10))).containsExactly("r-4", "r-3", "r-1");
    assertThat(ids(find(Optional.of(Outcome.DENIED), "alice", "", 10))).isEmpty();
  }

  @Test
  void whatWouldTakeTooLongIsLeftForTheNextQuestion() throws IOException {
    writeFive();

    Found first = find(3, Optional.of(Outcome.DENIED), "", "", 10);
    Found second = find(3, Optional.of(Outcome.DENIED), "", first.next().orElseThrow(), 10);

    assertThat(ids(first)).isEmpty();
    assertThat(ids(second)).containsExactly("r-2");
    assertThat(second.next()).isEmpty();
  }

  @Test
  void halfALineIsPassedOver() throws IOException {
    write(0, line("r-1", Outcome.ACCEPTED, "alice"), "{\"time\":\"2026", "", "[1]");
    write(0, line("r-2", Outcome.ACCEPTED, "alice"));

    assertThat(ids(find(Optional.empty(), "", "", 10))).containsExactly("r-2", "r-1");
  }

  @Test
  void aRecordThatIsInTwoFilesIsShownOnce() throws IOException {
    write(0, line("r-1", Outcome.ACCEPTED, "alice"));
    write(1, line("r-1", Outcome.ACCEPTED, "alice"));

    assertThat(ids(find(Optional.empty(), "", "", 10))).containsExactly("r-1");
  }

  @Test
  void aLogWithoutAFileHoldsNothing() throws IOException {
    Found nothing = find(Optional.empty(), "", "", 10);

    assertThat(nothing.records()).isEmpty();
    assertThat(nothing.next()).isEmpty();
    assertThat(AuditReader.of(AuditSettings.IN_LOG)).isEmpty();
  }

  @Test
  void whatATrailWritesIsRead() throws IOException {
    AuditFile log = AuditFile.open(file(0), 1 << 20, 3);
    log.append(line("r-1", Outcome.ACCEPTED, "alice"));

    JsonNode read = find(Optional.empty(), "", "", 10).records().get(0);

    assertThat(read.path("outcome").asText()).isEqualTo("ACCEPTED");
    log.close();
  }
}
