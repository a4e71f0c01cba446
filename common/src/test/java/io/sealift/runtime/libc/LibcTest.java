package io.sealift.runtime.libc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibcTest {
  @TempDir Path directory;

  @Test
  void aFunctionFillsAnArrayAndReturnsOffsetsOf64Bits() throws IOException {
    Path file = Files.writeString(directory.resolve("a file"), "abc");
    int descriptor = Libc.call("open", file, Libc.CLOSE_ON_EXEC);
    byte[] buffer = new byte[4];

    assertThat(Libc.callLong("read", descriptor, buffer, buffer.length)).isEqualTo(3);
    assertThat(buffer).containsExactly('a', 'b', 'c', 0);
    // As an int, this offset would be -1.
    assertThat(Libc.callLong("lseek", descriptor, 0xffffffffL, 0)).isEqualTo(0xffffffffL);
    assertThat(Libc.call("close", descriptor)).isZero();
  }

  @Test
  void aFailedCallThrowsItsErrno() {
    assertThatThrownBy(() -> Libc.call("open", directory.resolve("missing"), Libc.CLOSE_ON_EXEC))
        .isInstanceOfSatisfying(ErrnoException.class, e -> assertThat(e.errno()).isEqualTo(2))
        .hasMessage("No such file or directory");
  }

  @Test
  void aMissingFunctionIsALinkageError() {
    assertThatThrownBy(() -> Libc.call("no_such_function")).isInstanceOf(LinkageError.class);
  }
}
