package io.sealift.client.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.transfer.BlockReadRequest;
import io.sealift.blocks.transfer.RefusedByPeerException;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.blocks.transfer.SegmentOffer;
import io.sealift.blocks.transfer.SegmentSender;
import io.sealift.client.ApiJson;
import io.sealift.client.UpgradeNeededException;
import io.sealift.client.disk.LocalFileException;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.model.release.ReleaseHeader;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.dial.DialRoute;
import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.http.BufferedResponse;
import io.sealift.net.http.HttpCall;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.SegmentTransferHandshake;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.security.cipher.TransferCipher;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;
import javax.net.ssl.SSLException;

/**
 * Uploads segments to an agent and downloads them. Each transfer has a new key, which the agent
 * gets over TLS. The sealed blocks then cross the agent's block port, which has no TLS.
 * Thread-safe.
 */
public final class AgentClient {
  /** A connection without progress for this time counts as broken. */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private static final int MAX_REASON_BYTES = 1000;
  private static final int MAX_RESPONSE_BYTES = 256 << 10;
  private static final int MAX_LIST_BYTES = DiskHashes.MAX_BYTES / 3 * 4 + MAX_RESPONSE_BYTES;
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int REQUEST_TIMEOUT = 408;
  private static final int CONFLICT = 409;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int FIRST_SERVER_ERROR = 500;
  private static final int INSUFFICIENT_STORAGE = 507;

  private final SecureRandom random = new SecureRandom();

  private final HttpTarget target;
  private final AgentDialers dialers;
  private final Endpoint endpoint;
  private final Duration stallTimeout;

  /**
   * A transfer that was registered with the agent over TLS: its id, and the data port to connect
   * to.
   */
  record AnnouncedTransfer(Dialer dialer, String transferId) {
    Endpoint endpoint() {
      return dialer.endpoint();
    }
  }

  private record AgentError(FailureCode code, String message) {
    /** Parses an agent's JSON error body. Returns empty if the body is plain text. */
    static Optional<AgentError> of(String body) {
      try {
        return Optional.of(ApiJson.decode(body.getBytes(UTF_8), AgentError.class));
      } catch (IOException e) {
        return Optional.empty();
      }
    }

    String describe() {
      return "%s (%s)".formatted(quoted(message), code);
    }
  }

  public AgentClient(AgentTransferPermit permit) {
    this(permit, STALL_TIMEOUT);
  }

  AgentClient(AgentTransferPermit permit, Duration stallTimeout) {
    dialers = permit.agent();
    endpoint = dialers.primaryEndpoint();
    this.stallTimeout = stallTimeout;
    target =
        new HttpTarget(
            dialers.control().withFallback(permit.proxies()),
            LeafCertificateChecker.pinned(permit.certificateSha256()).getSocketFactory());
  }

  @FunctionalInterface
  interface ChannelAction {
    void run(SealedChannel channel) throws FailureException;
  }

  /**
   * Uploads one segment, sending only the blocks that the agent requests. Returns once the agent
   * has stored the segment durably.
   *
   * @param onStored receives the number of plain bytes of the segment that the agent has written
   */
  void upload(
      AgentTransferPermit.OfferedDisk disk,
      SegmentSender sender,
      TransferMode transfer,
      SegmentSender.Meter meter,
      LongConsumer onStored)
      throws IOException, InterruptedException, FailureException {
    transfer(
        disk,
        path("uploads", disk, Integer.toString(sender.hashes().blocks().segment())),
        transfer,
        channel -> {
          channel.onStored(onStored);
          var _ = sender.serve(channel, transfer, meter);
        });
  }

  /**
   * Lists the disk's segments, and returns those that the agent has linked from the older version.
   */
  BitSet link(AgentTransferPermit.OfferedDisk disk, DiskHashes hashes, TransferMode transfer)
      throws IOException, InterruptedException, FailureException {
    BitSet linked = new BitSet();
    transfer(
        disk,
        path("links", disk, "0"),
        transfer,
        channel -> linked.or(new SegmentOffer(channel).send(hashes)));
    return linked;
  }

  /** Starts the download of one segment that holds data, and lets the caller receive it. */
  void download(
      AgentTransferPermit.OfferedDisk disk,
      int segment,
      TransferMode transfer,
      ChannelAction receiver)
      throws IOException, InterruptedException, FailureException {
    transfer(disk, path("downloads", disk, Integer.toString(segment)), transfer, receiver);
  }

  /**
   * Registers one segment's transfer with the agent under a new key, and runs {@code action} on the
   * encrypted channel.
   */
  private void transfer(
      AgentTransferPermit.OfferedDisk disk,
      String path,
      TransferMode transfer,
      ChannelAction action)
      throws IOException, InterruptedException, FailureException {
    byte[] key = new byte[TransferCipher.KEY_LENGTH];
    AnnouncedTransfer announced = announce(disk, path, transfer, key);
    try (AgentDataStream stream = AgentDataStream.open(announced, path, timeouts());
        SealedChannel channel =
            new SealedChannel(
                SystemRuntime.INSTANCE,
                stream,
                TransferCipher.ofClient(key),
                AgentClient::requireNoInterrupt)) {
      action.run(channel);
    } catch (RefusedByPeerException e) {
      throw refusal(e);
    } catch (FailureException e) {
      if (e.code() == FailureCode.SOURCE_UNREACHABLE) {
        PathFaultDetector.throwIfFaulty(e, announced.dialer(), PortKind.BLOCK, Optional.empty());
      }
      throw e;
    }
  }

  /**
   * Opens a session for random reads of a disk.
   *
   * @throws AgentBusyException if the agent has no free slot
   * @throws TransferRefusedException if the agent refuses permanently
   */
  public BlockReadSession openReadSession(
      AgentTransferPermit.OfferedDisk disk, TransferMode transfer)
      throws IOException, InterruptedException {
    byte[] key = new byte[TransferCipher.KEY_LENGTH];
    return new BlockReadSession(
        announce(disk, BlockReadRequest.PREFIX + disk.snapshotId(), transfer, key), key);
  }

  /**
   * Generates a random transfer key into {@code key}, and sends it to the agent over TLS to
   * register a transfer.
   */
  private AnnouncedTransfer announce(
      AgentTransferPermit.OfferedDisk disk, String path, TransferMode transfer, byte[] key)
      throws IOException, InterruptedException {
    random.nextBytes(key);
    SegmentTransferHandshake.Start start =
        new SegmentTransferHandshake.Start(
            Base64.getEncoder().encodeToString(key), Optional.of(transfer));
    HttpCall call = newCall("POST", path, disk);
    BufferedResponse response = send(call, ApiJson.encode(start), MAX_RESPONSE_BYTES);
    return parseAnnouncement(response, call.connection().route());
  }

  private BlockConnection.Timeouts timeouts() {
    return new BlockConnection.Timeouts(CONNECT_TIMEOUT, stallTimeout);
  }

  /**
   * Parses the agent's response to a transfer request. Uses only the port of the returned address,
   * so that an agent cannot send the client to another machine.
   *
   * @param authenticatedRoute the route on which the agent was reached and authenticated
   */
  AnnouncedTransfer parseAnnouncement(BufferedResponse response, DialRoute authenticatedRoute)
      throws IOException {
    SegmentTransferHandshake.Ready ready = decode(response, SegmentTransferHandshake.Ready.class);
    return new AnnouncedTransfer(
        dialers.block(authenticatedRoute, ready.endpoint().port()), ready.transferId());
  }

  static void requireNoInterrupt() throws FailureException {
    if (Thread.currentThread().isInterrupted()) {
      throw new FailureException(FailureCode.CANCELLED, "the transfer was interrupted");
    }
  }

  /**
   * Returns the list of a disk's segments, after checking it against the coordinator's digest.
   *
   * @throws CorruptDataException if the list is malformed, or does not match the digest
   */
  public DiskHashes hashes(AgentTransferPermit.OfferedDisk disk)
      throws IOException, InterruptedException {
    BufferedResponse response =
        send(newCall("GET", path("downloads", disk, "hashes"), disk), new byte[0], MAX_LIST_BYTES);
    DiskHashes hashes;
    try {
      String encoded = decode(response, SegmentTransferHandshake.SegmentList.class).hashes();
      hashes = DiskHashes.decode(disk.geometry(), Base64.getDecoder().decode(encoded));
    } catch (UpgradeNeededException e) {
      throw e;
    } catch (IOException | IllegalArgumentException | MessageFormatException e) {
      throw new CorruptDataException("the list of segments is malformed", e);
    }
    try {
      hashes.require(disk.digest().orElseThrow());
    } catch (FailureException e) {
      throw failure(e);
    }
    return hashes;
  }

  /**
   * Converts a transfer's failure to the exception by which callers decide what to do: {@link
   * CorruptDataException} (read another copy), {@link LocalFileException} (give up), or a plain
   * {@link IOException} (retry). A proxy's error is returned unwrapped.
   */
  static IOException failure(FailureException e) {
    if (e.getCause() instanceof ProxyException proxy) {
      return proxy;
    }
    return e.code().blamesSource()
        ? new CorruptDataException(String.valueOf(e.getMessage()), e)
        : LocalFileException.of(e);
  }

  private static <T> T decode(BufferedResponse response, Class<T> type) throws IOException {
    try {
      return ApiJson.decode(response.body(), type);

    } catch (IOException e) {
      throw new IOException("the agent's answer is malformed", e);
    }
  }

  private HttpCall newCall(String method, String path, AgentTransferPermit.OfferedDisk disk) {
    Map<String, String> headers =
        Map.of(
            "Authorization", "Sealift-Ticket " + disk.ticket(), "Content-Type", "application/json");
    return new HttpCall(
        method,
        URI.create("https://" + endpoint + path),
        ReleaseHeader.addedTo(headers, ProtocolVersion.OF_HOSTS),
        target,
        stallTimeout);
  }

  private BufferedResponse send(HttpCall call, byte[] body, int maxBytes)
      throws IOException, InterruptedException {
    BufferedResponse response;
    try {
      response = call.send(body, maxBytes);
    } catch (IOException e) {
      if (!(e instanceof ProxyException || e instanceof SocketTimeoutException)) {
        PathFaultDetector.throwIfFaulty(e, target.dialer(), PortKind.CONTROL, target.tlsFactory());
      }
      if (call.isConnected()
          || e instanceof SSLException
          || e instanceof ProxyException
          || e instanceof TunnelException) {
        throw e;
      }
      throw new IOException(
          "cannot reach the agent at %s: %s (open that port, or run this command at its site)"
              .formatted(
                  endpoint, e instanceof UnknownHostException ? "unknown host" : e.getMessage()),
          e);
    }
    if (response.status() != OK) {
      throw refusal(response.status(), response.body());
    }
    return response;
  }

  private static String path(String kind, AgentTransferPermit.OfferedDisk disk, String resource) {
    return "/v1/%s/%s/%s".formatted(kind, disk.snapshotId(), resource);
  }

  static IOException refusal(RefusedByPeerException refused) {
    return refusal(refused.status(), String.valueOf(refused.getMessage()).getBytes(UTF_8));
  }

  private static IOException refusal(int status, byte[] body) {
    String reason = new String(body, 0, Math.min(body.length, MAX_REASON_BYTES), UTF_8).strip();
    Optional<AgentError> agentError = AgentError.of(reason);
    Optional<FailureCode> code = agentError.map(AgentError::code);
    String message =
        agentError
            .map(AgentError::describe)
            .orElse(reason.isEmpty() ? "the agent answered with status " + status : quoted(reason));
    if (status == INSUFFICIENT_STORAGE) {
      return new RegionFullException(message);
    }
    if (code.filter(FailureCode::blamesSource).isPresent()) {
      return new CorruptDataException(message);
    }
    if (status == TOO_MANY_REQUESTS) {
      return new AgentBusyException(message);
    }
    if (code.filter(FailureCode::isServiceOutage).isPresent()) {
      return new ServiceOutageException(message);
    }
    // Treat HTTP 409 as retryable: the retry asks the coordinator for new tickets, which reveals
    // whether the job was paused or cancelled.
    boolean isTransient =
        status == UNAUTHORIZED
            || status == REQUEST_TIMEOUT
            || status == CONFLICT
            || status == NewerReleaseException.HTTP_STATUS
            || status >= FIRST_SERVER_ERROR;
    return isTransient ? new IOException(message) : new TransferRefusedException(message);
  }

  private static String quoted(String reason) {
    return new UntrustedText(reason).attributedTo("the agent");
  }
}
