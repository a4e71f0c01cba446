package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebResponseTest {
  private static String body(String rest) throws IOException {
    byte[] bytes = ("HTTP/1.1 " + rest).replace("|", "\r\n").getBytes(UTF_8);
    return new String(new WebResponse(new ByteArrayInputStream(bytes)).readAll(5), UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "200 OK|content-length: 5||hello and more",
        "200||hello",
        "103 Hints|Content-Length: 1||HTTP/1.0 200 OK||hello",
        "200 OK|Transfer-Encoding: chunked|Content-Length: 1||2;a=b|he|3|llo|0|Trailer: x||"
      })
  void aBodyWithinTheLimitIsRead(String response) throws IOException {
    assertThat(body(response)).isEqualTo("hello");
  }

  @ParameterizedTest
  @CsvSource({
    "200 OK||hello!, more than 5 bytes",
    "200 OK|Transfer-Encoding: chunked||3|hel|3|lo!|0||, more than 5 bytes",
    "200 OK|Content-Length: 5||hell, ended early",
    "200 OK|Transfer-Encoding: chunked||2|he|, ended early",
    "200 OK|Transfer-Encoding: chunked||-2|he|, malformed",
    "'200 OK|Transfer-Encoding: identity, chunked|Content-Length: 2||2|he|0||', malformed",
    "200 OK|Transfer-Encoding: gzip|Transfer-Encoding: chunked||2|he|0||, different lengths",
    "200 OK|Transfer-Encoding : gzip||he, malformed",
    "200 OK|Content-Length: 5|Content-Length: 4||hello, different lengths",
    "OK||, malformed"
  })
  void aLongerOrBrokenBodyFailsTheCall(String response, String reason) {
    assertThatThrownBy(() -> body(response))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void anEndlessHeadFailsTheCall() {
    assertThatThrownBy(() -> body("200 OK|" + "a: b|".repeat(50_000)))
        .hasMessageContaining("malformed");
  }
}
