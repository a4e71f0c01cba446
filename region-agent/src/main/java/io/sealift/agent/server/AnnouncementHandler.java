package io.sealift.agent.server;

import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.BaseDisk;
import io.sealift.agent.grant.GrantKeyPair;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.server.AnnouncedTransfers.Announced;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.OpenedSnapshot;
import io.sealift.agent.transfer.RefusedException;
import io.sealift.agent.transfer.TicketGate;
import io.sealift.cipher.TransferCipher;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StopSignal;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.BlockBitmap;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.SegmentTransfer.Fingerprints;
import io.sealift.protocol.StrictJson;
import io.sealift.ticket.TransferTicket;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.BitSet;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Accepts the transfer of one segment of a user's disk, which then starts at the block port. Finds
 * the blocks that need not be transferred, because both sides have them.
 */
record AnnouncementHandler(
    TicketGate gate, AttemptTools tools, GrantKeyPair keyPair, AnnouncedTransfers announced) {
  static final Pattern PATH =
      Pattern.compile("/v1/(uploads|downloads)/(s-[a-z0-9]{1,32})/(\\d{1,9})");

  /** Whether a request at the control port announces a transfer. */
  static boolean handles(HttpServerRequest request) {
    return request.method().equals(HttpMethod.POST)
        && PATH.matcher(String.valueOf(request.path())).matches();
  }

  /**
   * An announcement with a valid ticket.
   *
   * @param transfer has no equal blocks yet
   * @param held the blocks to compare
   */
  record Announcement(Announced transfer, int segment, Optional<Fingerprints> held) {}

  /** Checks the ticket of an announcement. */
  Announcement read(HttpServerRequest request, byte[] body, TraceParent trace)
      throws RefusedException {
    Matcher path = PATH.matcher(request.path());
    if (!path.matches()) {
      throw new RefusedException(404, "no such resource");
    }
    boolean uploads = path.group(1).equals("uploads");
    SnapshotId snapshot = new SnapshotId(path.group(2));
    TransferTicket.OfUser ticket = UserTransfers.ticket(gate, request, uploads, snapshot);
    SegmentTransfer.Start start = read(body, SegmentTransfer.Start.class);
    if (start.held().isPresent()
        && start.part().filter(part -> !part.blocks().isEmpty()).isPresent()) {
      // Both compute a block's tag with the same nonce.
      throw new RefusedException(400, "a part with blocks cannot be used with held");
    }
    Announced transfer =
        new Announced(
            (uploads ? "PUT " : "GET ") + request.path(),
            ticket,
            gate.standing(request, ticket),
            key(start, request.path()),
            new BitSet(),
            start.part(),
            start.packed().orElse(false),
            trace);
    return new Announcement(transfer, Integer.parseInt(path.group(3)), start.held());
  }

  /** Compares the blocks, if there are any to compare. Then the transfer may start. */
  SegmentTransfer.Ready accept(Announcement announcement, Endpoint blockPort)
      throws RefusedException, FailureException {
    Announced transfer = announcement.transfer();
    Optional<Equal> equal = Optional.empty();
    if (announcement.held().isPresent()) {
      CommittedSnapshots snapshots =
          tools.snapshots().on(KeyWork.of("compare", Optional.empty()).in(transfer.trace()));
      Equal found =
          new Comparison(snapshots, announcement.segment(), transfer.key(), transfer.standing())
              .of(transfer.ticket(), announcement.held().get());
      transfer.equal().or(found.blocks());
      equal = Optional.of(found);
    }
    String id = tools.ids().next();
    announced.add(id, transfer);
    return new SegmentTransfer.Ready(blockPort, id, equal.flatMap(Equal::bitmap));
  }

  static <T> T read(byte[] body, Class<T> type) throws RefusedException {
    try {
      return StrictJson.mapper().readValue(body, type);
    } catch (IOException e) {
      throw new RefusedException(400, "the body is malformed");
    }
  }

  private byte[] key(SegmentTransfer.Start start, String path) throws RefusedException {
    Optional<byte[]> key =
        start.sealedKey().isPresent()
            ? keyPair.openTransferKey(decode(start.sealedKey().get()), path)
            : Optional.of(decode(start.key().orElse("")));
    return key.filter(bytes -> bytes.length == TransferCipher.KEY_LENGTH)
        .orElseThrow(
            () ->
                new RefusedException(
                    400, "key must have %d bytes".formatted(TransferCipher.KEY_LENGTH)));
  }

  static byte[] decode(String base64) throws RefusedException {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(400, "the body is malformed");
    }
  }

  /** Equal blocks, and the text that names them, if there are any. */
  private record Equal(BitSet blocks, Optional<String> bitmap) {}

  /** Compares the blocks that a client has with those of this region. */
  @SuppressWarnings("ArrayRecordComponent") // Used once and never compared.
  private record Comparison(
      CommittedSnapshots snapshots, int segment, byte[] key, StopSignal standing) {
    /** An upload is compared with an older version, and a download with the disk itself. */
    Equal of(TransferTicket.OfUser ticket, Fingerprints held)
        throws RefusedException, FailureException {
      if (ticket instanceof TransferTicket.Upload upload) {
        return equal(upload.geometry(), upload.base(), held);
      }
      SnapshotId snapshot = ticket.snapshotId();
      try (OpenedSnapshot opened = snapshots.openAgain(snapshot)) {
        return equal(opened.manifest().geometry(), Optional.of(snapshot), held);
      }
    }

    private Equal equal(SnapshotGeometry geometry, Optional<SnapshotId> disk, Fingerprints held)
        throws RefusedException, FailureException {
      if (segment >= geometry.segmentCount()) {
        throw new RefusedException(404, "no such segment");
      }
      int count = geometry.blocksIn(segment);
      BitSet blocks = TicketGate.blocks(held.blocks(), count);
      ByteBuffer tags = ByteBuffer.wrap(decode(held.tags()));
      if (tags.remaining() != blocks.cardinality() * TransferCipher.OVERHEAD) {
        throw new RefusedException(400, "tags must have 16 bytes for each block");
      }
      BitSet equal = new BitSet();
      ByteBuffer own = ByteBuffer.allocate(TransferCipher.OVERHEAD);
      byte[] plain = new byte[geometry.blockSizeBytes()];
      byte[] scratch = new byte[geometry.blockSizeBytes()];
      try (BaseDisk base = BaseDisk.open(snapshots, disk, geometry);
          TransferCipher cipher = new TransferCipher(key)) {
        for (int block = blocks.nextSetBit(0); block >= 0; block = blocks.nextSetBit(block + 1)) {
          standing.check();
          int length = base.copyBlock(segment, block, plain);
          ByteBuffer given = tags.slice(tags.position(), TransferCipher.OVERHEAD);
          tags.position(tags.position() + TransferCipher.OVERHEAD);
          if (length > 0) {
            cipher.fingerprint(block, plain, length, scratch, own.clear());
            equal.set(block, own.flip().equals(given));
          }
        }
      }
      return new Equal(
          equal,
          equal.isEmpty() ? Optional.empty() : Optional.of(BlockBitmap.format(equal, count)));
    }
  }
}
