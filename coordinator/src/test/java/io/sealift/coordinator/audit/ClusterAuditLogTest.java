package io.sealift.coordinator.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.operations.audit.AuditReader;
import io.sealift.protocol.audit.AuditSearch.Found;
import io.sealift.protocol.audit.AuditSearch.Question;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClusterAuditLogTest {
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir private Path directory;

  /** Writes a log whose records have these seconds as their times and ids. */
  private AuditReader log(String name, int maxScanned, int... seconds) throws IOException {
    List<String> lines =
        IntStream.of(seconds)
            .mapToObj(second ->
                "{\"time\":\"%s\",\"id\":\"%d\"}".formatted(START.plusSeconds(second), second))
            .toList();
    return new AuditReader(Files.write(directory.resolve(name + ".jsonl"), lines), 1, maxScanned);
  }

  private ClusterAuditLog logOf(String ownId, Map<String, AuditReader> logs, String... running) {
    var roster = new CoordinatorRoster(ownId, directory.resolve("coordinators.json"));
    roster.observe(Set.of(running));
    return new ClusterAuditLog(
        Optional.ofNullable(logs.get(ownId)),
        roster,
        (id, question) -> {
          try {
            return CompletableFuture.completedFuture(
                Optional.ofNullable(logs.get(id)).orElseThrow(IOException::new).find(question));
          } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
          }
        });
  }

  private static Found page(ClusterAuditLog log, Optional<String> before, int limit)
      throws IOException {
    var question =
        new Question(
            Optional.empty(), Optional.empty(), before, Optional.of(limit), Optional.empty());
    return log.find(question).toCompletableFuture().join();
  }

  @ParameterizedTest
  @CsvSource({"1, 100", "2, 100", "3, 1", "4, 2", "100, 100"})
  void eitherCoordinatorContinuesASearchWithoutGapsOrRepeats(int limit, int maxScanned)
      throws IOException {
    Map<String, AuditReader> logs =
        Map.of("a", log("a", maxScanned, 1, 2, 5, 8, 9), "b", log("b", maxScanned, 3, 4, 6, 7));
    List<Integer> ids = new ArrayList<>();
    Optional<String> before = Optional.empty();
    int pages = 0;
    do {
      Found found = page(logOf(pages++ % 2 == 0 ? "a" : "b", logs, "a", "b"), before, limit);
      assertThat(found.records()).hasSizeLessThanOrEqualTo(limit);
      assertThat(found.missingCoordinators()).isEmpty();
      found.records().forEach(record -> ids.add(record.path("id").asInt()));
      before = found.next();
    } while (before.isPresent() && pages < 20);

    assertThat(ids).containsExactly(9, 8, 7, 6, 5, 4, 3, 2, 1);
  }

  @Test
  void aCoordinatorThatDoesNotAnswerIsNamed() throws IOException {
    Found found = page(logOf("a", Map.of("a", log("a", 100, 1)), "a", "b"), Optional.empty(), 10);

    assertThat(found.records()).hasSize(1);
    assertThat(found.missingCoordinators()).contains(List.of("b"));
  }
}
