package io.sealift.cli.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.delta.Pages;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.LimitedBody;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.StrictJson;
import io.sealift.protocol.UploadDigest;
import io.sealift.tls.CertificateTrust;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Uploads segments to an agent and downloads them. Each transfer has a new key, which the agent
 * gets over TLS. The sealed blocks then cross the agent's block port, which has no TLS.
 * Thread-safe.
 */
final class AgentClient {
  /** A connection without progress for this time counts as broken. */
  static final Duration STALL_LIMIT = Duration.ofSeconds(60);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long to wait for the search of pages. The first search of an import reads the whole older
   * version. Meanwhile, the agent must not think that the upload is broken.
   */
  private static final Duration SEARCH_LIMIT = Duration.ofSeconds(20);

  private static final int MAX_REASON_BYTES = 1000;
  private static final int MAX_ANSWER_BYTES = 64 << 10;
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int CONFLICT = 409;
  private static final int WRONG_PAGES = SegmentTransfer.WRONG_PAGES;
  private static final int TOO_MANY = 429;
  private static final int FIRST_SERVER_ERROR = 500;

  /** After this number of segments in a row without an equal block, comparing wastes time. */
  private static final int MAX_UNLIKE_SEGMENTS = 4;

  private final SecureRandom random = new SecureRandom();
  private final AtomicInteger unlikeSegments = new AtomicInteger();
  private final HttpClient http;
  private final Endpoint endpoint;
  private final Duration stallLimit;

  AgentClient(TransferOffer offer, Duration stallLimit) {
    endpoint = offer.endpoint();
    this.stallLimit = stallLimit;
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .sslContext(CertificateTrust.pinned(offer.certificateSha256()))
            .build();
  }

  /** Counts the bytes of a segment while it is transferred. */
  interface Meter {
    void transferred(long bytes);

    /** Counts bytes that both sides have already. */
    void skipped(long bytes);
  }

  /**
   * An open answer. Its next messages are blocks.
   *
   * @param data all blocks of the segment that hold data
   * @param equal the blocks that the older file has at the same place
   */
  record Download(SealedConnection connection, BitSet data, BitSet equal) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      connection.close();
    }
  }

  /** A transfer that the agent expects at its block port. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  private record Announced(byte[] key, String path, Endpoint endpoint, String id, BitSet equal) {}

  /**
   * Sends the blocks of one segment, except those that the agent has in an older version. Over a
   * slow link, sends only the pages that the older version lacks, compressed. Returns the id of the
   * attempt, once the agent has stored all blocks durably.
   */
  String upload(TransferOffer.OfferedDisk disk, HeldBlocks file, AgentLink link, Meter meter)
      throws IOException, InterruptedException {
    boolean compares = disk.hasOlderVersion() && link.comparesBlocks();
    Announced transfer = announce("uploads", disk, compares, file, Optional.empty());
    meter.skipped(file.lengthOf(transfer.equal()));
    BitSet sent = file.blocks();
    sent.andNot(transfer.equal());
    Optional<SlowBlocks.Search> search =
        disk.hasOlderVersion() && link.comparesPages(transfer.path())
            ? Optional.of(fingerprints -> findPages(disk, fingerprints))
            : Optional.empty();
    try (SealedConnection connection = start(transfer, "PUT");
        SlowBlocks slow =
            new SlowBlocks(file, sent, new Pages(disk.snapshotId()), search, transfer.key())) {
      byte[] bitmap = file.bitmap().getBytes(US_ASCII);
      connection.send(bitmap, bitmap.length);
      byte[] buffer = new byte[disk.geometry().blockSizeBytes()];
      for (int block = sent.nextSetBit(0);
          block >= 0 && !connection.hasAnswer();
          block = sent.nextSetBit(block + 1)) {
        int length = file.read(block, buffer);
        byte[] packed = link.isSlow() ? slow.pack(block, buffer, length) : buffer;
        if (packed.length < length) {
          connection.sendWithLength(packed, packed.length);
          meter.transferred(packed.length);
          meter.skipped(length - packed.length);
        } else {
          link.sent(length, connection.sendWithLength(buffer, length));
          meter.transferred(length);
        }
      }
      if (!connection.hasAnswer()) {
        connection.end();
      }
      int status = connection.status();
      if (status == WRONG_PAGES) {
        link.foundWrongPages(transfer.path());
      }
      return text(answer(status, connection.text(MAX_ANSWER_BYTES)), "attempt");
    }
  }

  /** Asks which pages the agent has in the older version of a disk. */
  private long[] findPages(TransferOffer.OfferedDisk disk, long[] fingerprints)
      throws IOException, InterruptedException {
    ByteBuffer wanted = ByteBuffer.allocate(fingerprints.length * Long.BYTES);
    wanted.asLongBuffer().put(fingerprints);
    SegmentTransfer.PageSearch search =
        new SegmentTransfer.PageSearch(Base64.getEncoder().encodeToString(wanted.array()));
    byte[] body = StrictJson.mapper().writeValueAsBytes(search);
    JsonNode answer =
        answer(
            request(path("uploads", disk, "pages"), disk)
                .POST(BodyPublishers.ofByteArray(body))
                .build(),
            SEARCH_LIMIT);
    byte[] pages = answer.path("pages").binaryValue();
    if (pages == null || pages.length != fingerprints.length * Integer.BYTES) {
      throw new IOException("the agent's answer is malformed");
    }
    IntBuffer found = ByteBuffer.wrap(pages).asIntBuffer();
    return IntStream.range(0, fingerprints.length)
        .mapToLong(page -> PackedBlock.placeOf(found.get(page)))
        .toArray();
  }

  /**
   * Starts the download of one segment that holds data, or of a part of it.
   *
   * @param compares whether the agent omits the equal blocks of the older file
   */
  Download download(
      TransferOffer.OfferedDisk disk,
      boolean compares,
      HeldBlocks older,
      Optional<SegmentTransfer.Part> part)
      throws IOException, InterruptedException {
    SnapshotGeometry geometry = disk.geometry();
    int segment = older.segment();
    Announced transfer = announce("downloads", disk, compares, older, part);
    SealedConnection connection = start(transfer, "GET");
    try {
      int status = connection.status();
      if (status != OK) {
        throw refusal(status, connection.text(MAX_ANSWER_BYTES));
      }
      byte[] bitmap = new byte[BlockBitmap.textLength(geometry.blocksIn(segment))];
      connection.receive(bitmap, bitmap.length);
      BitSet blocks = BlockBitmap.parse(new String(bitmap, US_ASCII), geometry.blocksIn(segment));
      return new Download(connection, blocks, transfer.equal());
    } catch (IOException e) {
      connection.close();
      throw e;
    } catch (MessageFormatException e) {
      connection.close();
      throw new IOException("the agent's answer is malformed: " + e.getMessage(), e);
    }
  }

  /**
   * Announces the transfer of one segment, with a new key.
   *
   * @param compares whether the agent may have some of the file's blocks
   */
  private Announced announce(
      String kind,
      TransferOffer.OfferedDisk disk,
      boolean compares,
      HeldBlocks file,
      Optional<SegmentTransfer.Part> part)
      throws IOException, InterruptedException {
    byte[] key = new byte[TransferCipher.KEY_LENGTH];
    random.nextBytes(key);
    boolean worthIt = compares && unlikeSegments.get() < MAX_UNLIKE_SEGMENTS;
    SegmentTransfer.Start start =
        new SegmentTransfer.Start(
            Optional.of(Base64.getEncoder().encodeToString(key)),
            Optional.empty(),
            worthIt ? Optional.of(file.fingerprints(key)) : Optional.empty(),
            kind.equals("uploads") ? Optional.of(true) : Optional.empty(),
            part);
    String path = path(kind, disk, Integer.toString(file.segment()));
    byte[] body = StrictJson.mapper().writeValueAsBytes(start);
    JsonNode ready = answer(request(path, disk).POST(BodyPublishers.ofByteArray(body)).build());
    BitSet equal = ready.hasNonNull("equal") ? file.equal(text(ready, "equal")) : new BitSet();
    if (worthIt) {
      unlikeSegments.updateAndGet(before -> equal.isEmpty() ? before + 1 : 0);
    }
    return new Announced(
        key, path, Endpoint.parse(text(ready, "endpoint")), text(ready, "transferId"), equal);
  }

  private SealedConnection start(Announced transfer, String method) throws IOException {
    SealedConnection connection =
        SealedConnection.open(
            transfer.endpoint(), transfer.key(), transfer.equal(), CONNECT_TIMEOUT, stallLimit);
    try {
      connection.request(method, transfer.path(), transfer.id());
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  /**
   * Returns the digest of a segment that was uploaded earlier, as defined in {@link UploadDigest}.
   */
  String uploadedDigest(TransferOffer.OfferedDisk disk, int segment, String attempt)
      throws IOException, InterruptedException {
    return digest(disk, path("uploads", disk, segment + "/" + attempt));
  }

  /** Returns the digest of a segment of an available image, as defined in {@link UploadDigest}. */
  String digest(TransferOffer.OfferedDisk disk, int segment)
      throws IOException, InterruptedException {
    return digest(disk, path("downloads", disk, segment + "/digest"));
  }

  private String digest(TransferOffer.OfferedDisk disk, String path)
      throws IOException, InterruptedException {
    return text(answer(request(path, disk).GET().build()), "sha256");
  }

  private static String text(JsonNode answer, String field) throws IOException {
    JsonNode value = answer.path(field);
    if (!value.isTextual()) {
      throw new IOException("the agent's answer has no field " + field);
    }
    return value.asText();
  }

  /** Sends a short request to the control port. */
  private JsonNode answer(HttpRequest request) throws IOException, InterruptedException {
    return answer(request, stallLimit);
  }

  private JsonNode answer(HttpRequest request, Duration patience)
      throws IOException, InterruptedException {
    HttpResponse<byte[]> response = send(request, patience);
    return answer(response.statusCode(), response.body());
  }

  private static JsonNode answer(int status, byte[] body) throws IOException {
    if (status != OK) {
      throw refusal(status, body);
    }
    return StrictJson.mapper().readTree(body);
  }

  /** The HTTP client's own timeout does not cover the answer's body. */
  private HttpResponse<byte[]> send(HttpRequest request, Duration patience)
      throws IOException, InterruptedException {
    CompletableFuture<HttpResponse<byte[]>> answer =
        http.sendAsync(request, LimitedBody.bytes(MAX_ANSWER_BYTES));
    try {
      return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new IOException(
          "%s: nothing has moved for %d ms".formatted(endpoint, patience.toMillis()), e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException problem) {
        throw problem;
      }
      throw new IllegalStateException(e.getCause());
    } finally {
      answer.cancel(true);
    }
  }

  private static String path(String kind, TransferOffer.OfferedDisk disk, String which) {
    return "/v1/%s/%s/%s".formatted(kind, disk.snapshotId(), which);
  }

  private HttpRequest.Builder request(String path, TransferOffer.OfferedDisk disk) {
    return HttpRequest.newBuilder(URI.create("https://" + endpoint + path))
        .header("Authorization", "Sealift-Ticket " + disk.ticket());
  }

  private static IOException refusal(int status, byte[] body) {
    String reason = new String(body, 0, Math.min(body.length, MAX_REASON_BYTES), UTF_8).strip();
    String words = reason.isEmpty() ? "the agent answered with status " + status : inWords(reason);
    // After a conflict, a new offer shows whether the job was paused or cancelled.
    boolean passing =
        status == UNAUTHORIZED
            || status == REQUEST_TIMEOUT
            || status == CONFLICT
            || status == WRONG_PAGES
            || status == TOO_MANY
            || status >= FIRST_SERVER_ERROR;
    return passing ? new IOException(words) : new TransferRefusedException(words);
  }

  /** Reads the reason of a refusal, which is either a line of text or JSON with a code. */
  private static String inWords(String reason) {
    try {
      JsonNode coded = StrictJson.mapper().readTree(reason);
      return coded.hasNonNull("message")
          ? "%s (%s)".formatted(coded.get("message").asText(), coded.path("code").asText())
          : reason;
    } catch (JsonProcessingException e) {
      return reason;
    }
  }
}
