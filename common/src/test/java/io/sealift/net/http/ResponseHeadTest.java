package io.sealift.net.http;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ResponseHeadTest {
  /** A pattern that backtracks needs minutes for this head, and cannot be interrupted. */
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aFieldOfSpacesIsRefusedWithoutBacktracking() {
    byte[] head =
        ("HTTP/1.1 200 OK\r\na:" + " ".repeat(8000) + "\1\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);
    ByteBuffer arrived = ByteBuffer.allocate(ResponseHead.MAX_BYTES).put(head);

    assertThatThrownBy(() ->
            ResponseHead.parse(
                arrived, reason -> new FailureException(FailureCode.SOURCE_UNREACHABLE, reason)))
        .hasMessage("its answer's head is malformed");
  }
}
