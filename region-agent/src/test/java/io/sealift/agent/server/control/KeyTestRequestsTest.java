package io.sealift.agent.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.KeyTestRequest;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.json.StrictJson;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys are tried before a copy is ordered, over real sockets. */
class KeyTestRequestsTest {
  private FakeCoordinator cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new FakeCoordinator(directory);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private HttpResponse<byte[]> tried(KeyReference key) throws Exception {
    byte[] body = StrictJson.bytes(new KeyTestRequest(FakeCoordinator.ACCOUNT, key));
    String ticket =
        cluster.signer.sign(
            new TransferTicket.TryKey(
                cluster.north.region, Hashes.sha256Hex(body), Instant.now().plusSeconds(60)));
    return FakeCoordinator.call(
        cluster.north,
        FakeCoordinator.request(cluster.north, "/v1/key-trials", ticket)
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alias/sealift/storage", "alias/acs/ecs"})
  void theRegionsOwnKeysWorkAndTheAnswerIsEmpty(String key) throws Exception {
    HttpResponse<byte[]> answer = tried(new KeyReference(key));

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.body()).asString(StandardCharsets.UTF_8).isEqualTo("{}");
  }

  @Test
  void aKeyThatDoesNotWorkIsAnsweredWithItsCode() throws Exception {
    HttpResponse<byte[]> answer = tried(KeyReference.of(new KeyId("key-nowhere")));

    assertThat(answer.statusCode()).isEqualTo(403);
    assertThat(new String(answer.body(), StandardCharsets.UTF_8)).contains("KEY_NOT_FOUND");
  }
}
