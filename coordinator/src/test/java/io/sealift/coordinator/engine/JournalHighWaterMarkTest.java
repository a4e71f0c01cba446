package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.EngineGeneration;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.message.JournalPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalHighWaterMarkTest {
  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void name() {
    file = directory.resolve("journal.generation");
  }

  @Test
  void withoutAMarkAnyJournalIsGoneOnWith() throws Exception {
    assertThat(JournalHighWaterMark.open(file).problem(EngineGeneration.NONE)).isEmpty();
  }

  @Test
  void theNewestGenerationThatWasSeenIsRememberedAcrossStarts() throws Exception {
    JournalHighWaterMark mark = JournalHighWaterMark.open(file);
    mark.recordGeneration(new EngineGeneration(6));
    mark.recordGeneration(new EngineGeneration(7));
    mark.recordGeneration(new EngineGeneration(5));

    JournalHighWaterMark again = JournalHighWaterMark.open(file);

    assertThat(again.problem(new EngineGeneration(7))).isEmpty();
    assertThat(again.problem(new EngineGeneration(8))).isEmpty();
    assertThat(again.problem(new EngineGeneration(6)))
        .hasValueSatisfying(said ->
            assertThat(said)
                .contains("ends at generation 6", "has seen generation 7", file.toString()));
  }

  @Test
  void aFileThatIsNoMarkIsRefused() throws Exception {
    Files.writeString(file, "seven");

    assertThatThrownBy(() -> JournalHighWaterMark.open(file))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString());
  }

  @Test
  void theMarkOfAnOlderFormatIsRefused() throws Exception {
    Files.writeString(file, "1:7\n");

    assertThatThrownBy(() -> JournalHighWaterMark.open(file))
        .hasMessageStartingWith("the cluster in %s has an older data format", directory);
  }

  @Test
  void aLostPositionIsKeptUntilARestoreAnswersForIt() throws Exception {
    JournalPosition lost = new JournalPosition(1, "first", 9);
    JournalHighWaterMark.open(file).recordPosition(new JournalHistory(lost, List.of()));

    JournalHighWaterMark.open(file)
        .recordPosition(
            new JournalHistory(
                new JournalPosition(1, "second", 20),
                List.of(new JournalHistory.Term("first", 8))));
    assertThat(JournalHighWaterMark.open(file).position()).isEqualTo(lost);

    JournalPosition restored = new JournalPosition(2, "third", 3);
    JournalHighWaterMark.open(file).recordPosition(new JournalHistory(restored, List.of()));
    assertThat(JournalHighWaterMark.open(file).position()).isEqualTo(restored);
  }

  @Test
  void aCoordinatorLeavesTheUnfinishedFileOfAnotherAlone() throws Exception {
    Path unfinished = Files.writeString(directory.resolve("journal.generation.new"), "1");

    JournalHighWaterMark.open(file).recordGeneration(new EngineGeneration(7));

    assertThat(unfinished).hasContent("1");
    assertThat(JournalHighWaterMark.open(file).newest()).isEqualTo(new EngineGeneration(7));
  }
}
