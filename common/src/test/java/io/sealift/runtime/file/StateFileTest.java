package io.sealift.runtime.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFileTest {
  private record Counter(int count) {}

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{\"count\":\"secret\"}", "{\"count\":"})
  void theCallerChoosesWhatDamageMeans(String json, @TempDir Path directory) throws IOException {
    var file = StateFile.of(Files.writeString(directory.resolve("f"), json), Counter.class);

    assertThatThrownBy(file::read).hasMessage(file.path() + " is damaged").hasNoCause();
    assertThat(file.readUnlessDamaged()).isEmpty();
    assertThat(file.readOrEmpty()).isEmpty();
    file.update(new Counter(1));
    assertThat(file.path()).hasContent("{\"count\":1}");
  }

  @Test
  void aNewerFileIsNotDamaged(@TempDir Path directory) throws IOException {
    var file = StateFile.of(directory.resolve("f"), Counter.class);
    Files.writeString(file.path(), "{\"needsRelease\":\"99.0.0\"}");

    assertThatThrownBy(file::readUnlessDamaged).isInstanceOf(DataFormat.OtherFormatException.class);
    assertThat(file.readOrEmpty()).isEmpty();
  }

  @Test
  void onlyASharedFileCreatesItsDirectory(@TempDir Path directory) throws IOException {
    var file = StateFile.of(directory.resolve("missing/f"), Counter.class);

    assertThatThrownBy(() -> file.write(new Counter(1))).isInstanceOf(IOException.class);
    assertThat(file.read()).isEmpty();
    StateFile.shared(file.path(), Counter.class).write(new Counter(2));
    assertThat(file.read()).contains(new Counter(2));
  }

  @Test
  void aSharedFileIsNotReplacedAfterAReadError(@TempDir Path other) throws IOException {
    Path loop = Files.createSymbolicLink(other.resolve("loop"), Path.of("loop"));

    assertThatThrownBy(() -> StateFile.shared(loop, Counter.class).update(new Counter(1)))
        .isInstanceOf(IOException.class);
    assertThat(loop).isSymbolicLink();
  }
}
