package io.sealift.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.StrictJson;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The transfers of a user, written from docs/agent-http.md alone. It needs nothing that a web page
 * lacks: AES-GCM and HTTP.
 */
record UserCalls(TestRegion region) {
  private static final int TAG_BYTES = 16;
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  static byte[] key(long seed) {
    byte[] key = new byte[32];
    new Random(seed).nextBytes(key);
    return key;
  }

  /** Announces a transfer at the control port. */
  HttpResponse<byte[]> announce(String path, String ticket, byte[] key) throws Exception {
    String body = "{\"key\":\"%s\"}".formatted(Base64.getEncoder().encodeToString(key));
    return TestCluster.call(
        region,
        TestCluster.request(region, path, ticket)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  /** Announces a transfer, and says which blocks the client has. */
  HttpResponse<byte[]> announce(
      String path, String ticket, byte[] key, String blocks, Map<Integer, byte[]> held)
      throws Exception {
    ByteArrayOutputStream tags = new ByteArrayOutputStream();
    for (Map.Entry<Integer, byte[]> block : new TreeMap<>(held).entrySet()) {
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, key, 1, block.getKey()).doFinal(block.getValue());
      tags.write(sealed, sealed.length - TAG_BYTES, TAG_BYTES);
    }
    Base64.Encoder base64 = Base64.getEncoder();
    String body =
        "{\"key\":\"%s\",\"held\":{\"blocks\":\"%s\",\"tags\":\"%s\"}}"
            .formatted(
                base64.encodeToString(key), blocks, base64.encodeToString(tags.toByteArray()));
    return TestCluster.call(
        region,
        TestCluster.request(region, path, ticket)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  /** The request for the block port that an announcement allows. */
  static HttpRequest.Builder started(HttpResponse<byte[]> announcement, String path)
      throws Exception {
    JsonNode ready = StrictJson.mapper().readTree(announcement.body());
    return HttpRequest.newBuilder(URI.create("http://" + ready.path("endpoint").asText() + path))
        .timeout(Duration.ofSeconds(30))
        .header("Authorization", "Sealift-Transfer " + ready.path("transferId").asText());
  }

  static HttpResponse<byte[]> send(HttpRequest request) throws Exception {
    return CLIENT.send(request, HttpResponse.BodyHandlers.ofByteArray());
  }

  /** Announces an upload and sends these bytes. Returns the first refusal, or the last answer. */
  HttpResponse<byte[]> put(String path, String ticket, byte[] key, byte[] body) throws Exception {
    HttpResponse<byte[]> announcement = announce(path, ticket, key);
    return announcement.statusCode() == 200
        ? send(
            started(announcement, path).PUT(HttpRequest.BodyPublishers.ofByteArray(body)).build())
        : announcement;
  }

  /** Announces a download and reads it. Returns the first refusal, or the sealed messages. */
  HttpResponse<byte[]> get(String path, String ticket, byte[] key) throws Exception {
    HttpResponse<byte[]> announcement = announce(path, ticket, key);
    return announcement.statusCode() == 200
        ? send(started(announcement, path).GET().build())
        : announcement;
  }

  static byte[] seal(byte[] key, List<byte[]> messages, int... equal) throws Exception {
    ByteArrayOutputStream sealed = new ByteArrayOutputStream();
    for (int number = 0; number < messages.size(); number++) {
      sealed.write(
          cipher(Cipher.ENCRYPT_MODE, key, 0, number, equal).doFinal(messages.get(number)));
    }
    return sealed.toByteArray();
  }

  /** Opens the message that starts here. */
  static byte[] open(byte[] key, int number, byte[] sealed, int offset, int length, int... equal)
      throws Exception {
    return cipher(Cipher.DECRYPT_MODE, key, 0, number, equal)
        .doFinal(Arrays.copyOfRange(sealed, offset, offset + length + TAG_BYTES));
  }

  private static Cipher cipher(int mode, byte[] key, int purpose, int number, int... equal)
      throws Exception {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] nonce = ByteBuffer.allocate(12).putInt(purpose).putLong(number).array();
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    for (int block : equal) {
      cipher.updateAAD(ByteBuffer.allocate(4).putInt(block).array());
    }
    return cipher;
  }
}
