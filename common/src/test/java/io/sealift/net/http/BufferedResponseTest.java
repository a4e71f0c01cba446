package io.sealift.net.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.dial.ProxySettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class BufferedResponseTest {
  private static final String HELLO = "200 OK|Content-Length: 5||hello";
  private static final String HANG_UP = "";

  private final ServerSocket server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
  private final URI url = URI.create("http://127.0.0.1:" + server.getLocalPort());
  private final HttpTarget target = HttpTarget.of(url, Optional.empty(), ProxySettings.NONE);

  BufferedResponseTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private HttpCall post(HttpTarget to) {
    return new HttpCall("POST", url, Map.of(), to, Duration.ofSeconds(20));
  }

  private BufferedResponse send() throws Exception {
    return post(target).send(new byte[0], 5);
  }

  /** Accepts one connection, sends a response for each request, and then closes it. */
  private void serve(String... responses) {
    new Thread(
            new FutureTask<>(() -> {
              try (Socket socket = server.accept()) {
                var requests =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                for (String rest : responses) {
                  if (requests.lines().anyMatch(String::isEmpty) && !rest.equals(HANG_UP)) {
                    socket
                        .getOutputStream()
                        .write(("HTTP/1.1 " + rest).replace("|", "\r\n").getBytes(UTF_8));
                  }
                }
              }
              return true;
            }))
        .start();
  }

  private String body(String rest) throws Exception {
    serve(rest);
    return send().text();
  }

  @ParameterizedTest
  @ValueSource(ints = {302, 307, 401, 407, 408, 503})
  void noStatusCausesASecondRequest(int status) throws Exception {
    serve(status + " No|Retry-After: 0|Location: /other|Content-Length: 0||", HELLO);

    assertThat(send().status()).isEqualTo(status);
  }

  @Test
  void aRequestOnANewConnectionIsNotRepeated() {
    assertThatThrownBy(() -> body(HANG_UP)).isInstanceOf(NoResponseException.class);
  }

  @Test
  void aRequestIsNotRepeatedAfterTheFirstByteOfItsResponse() throws Exception {
    serve(HELLO, "2");
    send();

    assertThatThrownBy(this::send).hasMessageContaining("ended early");
  }

  @Test
  void aSurplusResponseIsNotTakenForTheNextOne() throws Exception {
    serve(HELLO + "HTTP/1.1 200 OK|Content-Length: 5||extra", HELLO);
    send();

    assertThatThrownBy(this::send).hasMessage("the answer is malformed");
  }

  @Test
  void aStaleConnectionIsReplaced() throws Exception {
    serve(HELLO, HANG_UP);
    send();

    assertThat(body(HELLO)).isEqualTo("hello");
  }

  /** Otherwise a request could go to another server, or avoid the check of a certificate. */
  @Test
  void onlyTargetsWithEqualKeysShareAConnection() throws Exception {
    serve(HELLO, "200 OK||first");
    send();
    serve("200 OK||other");
    var other =
        new HttpTarget(target.dialer(), target.tlsFactory(), target.forwardProxy(), "other");

    assertThat(post(other).send(new byte[0], 5).text()).isEqualTo("other");
    assertThat(send().text()).isEqualTo("first");
  }

  @Test
  void anInterruptEndsABlockedRead() throws Exception {
    FutureTask<BufferedResponse> answer = new FutureTask<>(this::send);
    Thread caller = new Thread(answer);
    caller.start();
    try (Socket socket = server.accept()) {
      assertThat(socket.getInputStream().read()).isPositive();
      caller.interrupt();

      assertThatThrownBy(() -> answer.get(10, TimeUnit.SECONDS))
          .hasCauseInstanceOf(InterruptedException.class);
    }
  }

  @Test
  void anEndlessChunkLineFailsTheCall() {
    assertThatThrownBy(() -> body("200 OK|Transfer-Encoding: chunked||1;" + "a".repeat(1 << 20)))
        .hasMessage("the answer is malformed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "200 OK|content-length: 5||hello and more",
        "200||hello",
        "200 OK|Content-Encoding: gzip||hello",
        "103 Hints|Content-Length: 1||HTTP/1.0 200 OK||hello",
        "200 OK|Transfer-Encoding: chunked|Content-Length: 1||2;a=b|he|3|llo|0|Trailer: x||"
      })
  void aBodyWithinTheLimitIsRead(String response) throws Exception {
    assertThat(body(response)).isEqualTo("hello");
  }

  @ParameterizedTest
  @CsvSource({
    "200 OK||hello!, more than 5 bytes",
    "200 OK|Transfer-Encoding: chunked||3|hel|3|lo!|0||, more than 5 bytes",
    "200 OK|Content-Length: 5||hell, ended early",
    "200 OK|Transfer-Encoding: chunked||2|he|, ended early",
    "200 OK|Transfer-Encoding: chunked||-2|he|, malformed",
    "200 OK|Transfer-Encoding: chunked||2|hel|2|lo|0||, more bytes than it has announced",
    "100 Continue||HTTP/1.1 200 OK|transfer-encoding:chunked||2|he|1;a|llo|0||, more bytes than",
    "'200 OK|Transfer-Encoding: identity, chunked|Content-Length: 2||2|he|0||', malformed",
    "200 OK|Transfer-Encoding: gzip|Transfer-Encoding: chunked||2|he|0||, different lengths",
    "200 OK|Transfer-Encoding : gzip||he, malformed",
    "200 OK|Content-Length: 5|Content-Length: 4||hello, different lengths",
    "200 OK|Content-Length: -5||hello, malformed",
    "-20 OK||, malformed",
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
