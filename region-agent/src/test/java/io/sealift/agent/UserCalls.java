package io.sealift.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.model.StopSignal;
import io.sealift.net.http.BlockConnection;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.json.StrictJson;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The transfers of a user, written from docs/dev/agent-http.md alone. It needs only AES-GCM and
 * HTTP. It sends all its messages in advance.
 */
public record UserCalls(TestRegion region) {
  public static final int BLOCK_LIST = 1;

  static final int WANT_BLOCKS = 2;
  static final int BLOCK = 3;
  static final int WANT_UNITS = 4;
  public static final int DONE = 6;
  static final int REFUSAL = 7;
  static final int STORED = 11;

  /** How much longer a frame is than its message. */
  public static final int OVERHEAD = 5 + 16;

  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** A message. Only a block has a number. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared as a record.
  public record Message(int kind, int block, byte[] bytes) {
    public static Message of(int kind, String text) {
      return new Message(kind, 0, text.getBytes(StandardCharsets.UTF_8));
    }

    static Message list(BlockHashes hashes) {
      return new Message(BLOCK_LIST, 0, hashes.encode());
    }

    public static Message block(int number, byte[] bytes) {
      return new Message(BLOCK, number, bytes);
    }

    String text() {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  /**
   * How a transfer ended.
   *
   * @param statusCode of a refusal at either port, or 200
   * @param text the reason of a refusal, or else the last message
   * @param messages all of the agent's but the refusal
   */
  public record Answer(int statusCode, String text, List<Message> messages) {}

  public static byte[] key(long seed) {
    byte[] key = new byte[32];
    new Random(seed).nextBytes(key);
    return key;
  }

  /** Announces a transfer at the control port. */
  public HttpResponse<byte[]> announce(
      String path, String ticket, byte[] key, TransferMode transfer) throws Exception {
    String body =
        "{\"key\":\"%s\",\"transfer\":\"%s\"}"
            .formatted(Base64.getEncoder().encodeToString(key), transfer);
    return FakeCoordinator.call(
        region,
        FakeCoordinator.request(region, path, ticket)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  /** The request for the block port that an announcement allows. */
  static HttpRequest started(HttpResponse<byte[]> announcement, String path, byte[] body)
      throws Exception {
    JsonNode ready = StrictJson.mapper().readTree(announcement.body());
    return HttpRequest.newBuilder(URI.create("http://" + ready.path("endpoint").asText() + path))
        .timeout(Duration.ofSeconds(30))
        .header("Authorization", "Sealift-Transfer " + ready.path("transferId").asText())
        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
        .build();
  }

  /** Sends this start of a request's body, and leaves the request open. */
  public static BlockConnection begin(HttpResponse<byte[]> announcement, String path, byte[] start)
      throws Exception {
    HttpRequest request = started(announcement, path, start);
    BlockConnection connection =
        BlockConnection.open(
            Endpoint.parse(request.uri().getAuthority()),
            BlockConnection.Timeouts.DEFAULT,
            StopSignal.NONE);
    connection.send(
        "POST %s HTTP/1.1\r\nHost: agent\r\nAuthorization: %s\r\nTransfer-Encoding: chunked\r\n\r\n"
            .formatted(path, request.headers().firstValue("Authorization").orElseThrow()),
        StopSignal.NONE);
    if (start.length > 0) {
      connection.sendChunk(ByteBuffer.wrap(start), StopSignal.NONE);
    }
    return connection;
  }

  /** Reads the frames of an answer whose head was read, up to its refusal. */
  public static byte[] untilRefusal(BlockConnection connection) throws Exception {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    ByteBuffer header = ByteBuffer.allocate(5);
    while (header.get(0) != REFUSAL) {
      connection.readFully(header.clear(), StopSignal.NONE);
      byte[] rest = new byte[header.getInt(1) + 16];
      connection.readFully(ByteBuffer.wrap(rest), StopSignal.NONE);
      frames.writeBytes(ByteBuffer.allocate(5).put(header.flip()).array());
      frames.writeBytes(rest);
    }
    return frames.toByteArray();
  }

  /**
   * Runs an announced transfer.
   *
   * @param blocks the numbers of the blocks that the answer may hold
   */
  public static Answer run(
      HttpResponse<byte[]> announcement, String path, byte[] key, byte[] body, int... blocks)
      throws Exception {
    HttpResponse<byte[]> answer =
        announcement.statusCode() == 200
            ? CLIENT.send(
                started(announcement, path, body), HttpResponse.BodyHandlers.ofByteArray())
            : announcement;
    return answer.statusCode() == 200
        ? open(key, answer.body(), blocks)
        : new Answer(
            answer.statusCode(), new String(answer.body(), StandardCharsets.UTF_8), List.of());
  }

  /** Announces a transfer that compares nothing, and runs it. */
  public Answer transfer(String path, String ticket, byte[] key, byte[] body, int... blocks)
      throws Exception {
    return run(announce(path, ticket, key, TransferMode.FULL), path, key, body, blocks);
  }

  public static byte[] seal(byte[] key, List<Message> messages) throws Exception {
    ByteArrayOutputStream sealed = new ByteArrayOutputStream();
    for (int number = 0; number < messages.size(); number++) {
      Message message = messages.get(number);
      byte[] associated = associated(message.kind(), message.bytes().length, message.block());
      Cipher cipher = cipher(Cipher.ENCRYPT_MODE, key, 0, number);
      cipher.updateAAD(associated);
      sealed.write(associated, 0, 5);
      sealed.writeBytes(cipher.doFinal(message.bytes()));
    }
    return sealed.toByteArray();
  }

  /** Opens the agent's frames. */
  public static Answer open(byte[] key, byte[] frames, int... blocks) throws Exception {
    List<Message> messages = new ArrayList<>();
    int next = 0;
    for (ByteBuffer rest = ByteBuffer.wrap(frames); rest.hasRemaining(); ) {
      int kind = rest.get();
      byte[] sealed = new byte[rest.getInt() + 16];
      rest.get(sealed);
      int block = kind == BLOCK ? blocks[next++] : 0;
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, key, 1, messages.size());
      cipher.updateAAD(associated(kind, sealed.length - 16, block));
      Message message = new Message(kind, block, cipher.doFinal(sealed));
      if (kind == REFUSAL) {
        ByteBuffer refusal = ByteBuffer.wrap(message.bytes());
        return new Answer(
            refusal.getShort(), StandardCharsets.UTF_8.decode(refusal).toString(), messages);
      }
      messages.add(message);
    }
    return new Answer(200, messages.getLast().text(), messages);
  }

  private static byte[] associated(int kind, int length, int block) {
    return ByteBuffer.allocate(9).put((byte) kind).putInt(length).putInt(block).array();
  }

  private static Cipher cipher(int mode, byte[] key, int purpose, int number) throws Exception {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    byte[] nonce = ByteBuffer.allocate(12).putInt(purpose).putLong(number).array();
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
    return cipher;
  }
}
