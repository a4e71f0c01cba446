package io.sealift.client.nbd;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The server's side of the "fixed newstyle" handshake. Confined to the connection's thread. */
final class NbdHandshake implements AutoCloseable {
  static final int ALLOCATION_ID = 1;
  private static final short EXPORT_FLAGS =
      NbdProtocol.FLAG_HAS_FLAGS | NbdProtocol.FLAG_READ_ONLY | NbdProtocol.FLAG_CAN_MULTI_CONN;
  private static final short SERVER_FLAGS =
      NbdProtocol.FLAG_FIXED_NEWSTYLE | NbdProtocol.FLAG_NO_ZEROES;
  private static final int PREFERRED_READ_BYTES = 4096;
  private static final int OLD_PADDING_BYTES = 124;

  private final NbdMessageChannel wire;
  private final NbdExports exports;
  private boolean padded;
  private boolean structured;
  private int option;
  private Optional<String> nameWithAllocation = Optional.empty();
  private Optional<NegotiatedSession> agreement = Optional.empty();

  /**
   * The export and the protocol extensions that the client has negotiated.
   *
   * @param structured whether the client accepts NBD structured replies
   * @param allocation whether the client may ask which ranges of the disk are holes
   */
  record NegotiatedSession(NbdExports.Export export, boolean structured, boolean allocation) {}

  NbdHandshake(NbdMessageChannel wire, NbdExports exports) {
    this.wire = wire;
    this.exports = exports;
  }

  /**
   * Runs the NBD handshake: answers the client's option requests until it has chosen an export.
   * Returns empty if the client aborts.
   */
  Optional<NegotiatedSession> run() throws IOException {
    wire.send(
        ByteBuffer.allocate(18)
            .putLong(NbdProtocol.MAGIC)
            .putLong(NbdProtocol.OPTION_MAGIC)
            .putShort(SERVER_FLAGS));
    int flags = wire.receive(Integer.BYTES).getInt();
    NbdMessageChannel.require((flags & ~SERVER_FLAGS) == 0, "unknown flags of a client");
    padded = (flags & NbdProtocol.FLAG_NO_ZEROES) == 0;
    while (agreement.isEmpty() && option != NbdProtocol.OPT_ABORT) {
      ByteBuffer header = wire.receive(16);
      NbdMessageChannel.require(header.getLong() == NbdProtocol.OPTION_MAGIC, "not an option");
      option = header.getInt();
      try {
        answer(wire.receiveOption(header.getInt()));
      } catch (BufferUnderflowException e) {
        refuse(NbdProtocol.REP_ERR_INVALID, "the option has a wrong length");
      } catch (FailureException e) {
        NbdMessageChannel.require(
            option != NbdProtocol.OPT_EXPORT_NAME, "this option has no reply for errors");
        refuse(
            e.code() == FailureCode.TICKET_REFUSED
                ? NbdProtocol.REP_ERR_POLICY
                : NbdProtocol.REP_ERR_UNKNOWN,
            e.getMessage());
      }
    }
    return agreement;
  }

  private void answer(ByteBuffer data) throws IOException, FailureException {
    switch (option) {
      case NbdProtocol.OPT_EXPORT_NAME -> {
        long sizeBytes = choose(StandardCharsets.UTF_8.decode(data).toString()).disk().sizeBytes();
        byte[] padding = new byte[padded ? OLD_PADDING_BYTES : 0];
        wire.send(
            ByteBuffer.allocate(10 + padding.length)
                .putLong(sizeBytes)
                .putShort(EXPORT_FLAGS)
                .put(padding));
      }
      case NbdProtocol.OPT_ABORT -> acknowledge();
      case NbdProtocol.OPT_LIST -> {
        requireRest(data, 0);
        for (String name : exports.names()) {
          reply(NbdProtocol.REP_SERVER, NbdMessageChannel.counted(name, 0).array());
        }
        acknowledge();
      }
      case NbdProtocol.OPT_INFO -> {
        try (NbdExports.Export export = exports.open(requestedName(data))) {
          describe(export);
        }
      }
      case NbdProtocol.OPT_GO -> describe(choose(requestedName(data)));
      case NbdProtocol.OPT_STRUCTURED_REPLY -> {
        requireRest(data, 0);
        structured = true;
        acknowledge();
      }
      case NbdProtocol.OPT_LIST_META_CONTEXT, NbdProtocol.OPT_SET_META_CONTEXT ->
          answerContexts(data);
      default -> refuse(NbdProtocol.REP_ERR_UNSUP, "the option is not supported");
    }
  }

  private NbdExports.Export choose(String name) throws FailureException {
    NbdExports.Export export = exports.open(name);
    agreement =
        Optional.of(
            new NegotiatedSession(
                export, structured, nameWithAllocation.equals(Optional.of(name))));
    return export;
  }

  private void describe(NbdExports.Export export) throws IOException {
    ByteBuffer size = ByteBuffer.allocate(12).putShort(NbdProtocol.INFO_EXPORT);
    reply(
        NbdProtocol.REP_INFO,
        size.putLong(export.disk().sizeBytes()).putShort(EXPORT_FLAGS).array());
    ByteBuffer limits = ByteBuffer.allocate(14).putShort(NbdProtocol.INFO_BLOCK_SIZE);
    reply(
        NbdProtocol.REP_INFO,
        limits
            .putInt(1)
            .putInt(PREFERRED_READ_BYTES)
            .putInt(NbdProtocol.MAX_PAYLOAD_BYTES)
            .array());
    acknowledge();
  }

  private void answerContexts(ByteBuffer data) throws IOException {
    boolean listing = option == NbdProtocol.OPT_LIST_META_CONTEXT;
    if (!listing && !structured) {
      refuse(NbdProtocol.REP_ERR_INVALID, "ask for structured replies first");
      return;
    }
    String name = text(data);
    long queries = Integer.toUnsignedLong(data.getInt());
    boolean matches = listing && queries == 0;
    for (long i = 0; i < queries; i++) {
      String query = text(data);
      matches |= query.equals(NbdProtocol.ALLOCATION) || (listing && query.equals("base:"));
    }
    requireRest(data, 0);
    if (!listing) {
      nameWithAllocation = matches ? Optional.of(name) : Optional.empty();
    }
    if (matches) {
      // The reply is a 4-byte context id and the name, so the id replaces the length prefix.
      reply(
          NbdProtocol.REP_META_CONTEXT,
          NbdMessageChannel.counted(NbdProtocol.ALLOCATION, 0)
              .putInt(0, listing ? 0 : ALLOCATION_ID)
              .array());
    }
    acknowledge();
  }

  /**
   * Parses the export name of {@code NBD_OPT_INFO} or {@code NBD_OPT_GO}. Ignores the information
   * requests, because every client gets the same replies.
   */
  private static String requestedName(ByteBuffer data) {
    String name = text(data);
    requireRest(data, Short.toUnsignedInt(data.getShort()) * Short.BYTES);
    return name;
  }

  private static String text(ByteBuffer data) {
    int length = data.getInt();
    if (length < 0 || length > data.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    data.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static void requireRest(ByteBuffer data, int bytes) {
    if (data.remaining() != bytes) {
      throw new BufferUnderflowException();
    }
  }

  private void acknowledge() throws IOException {
    reply(NbdProtocol.REP_ACK, new byte[0]);
  }

  private void refuse(int type, @Nullable String message) throws IOException {
    reply(type, NbdMessageChannel.printable(message).getBytes(StandardCharsets.UTF_8));
  }

  private void reply(int type, byte[] data) throws IOException {
    ByteBuffer reply =
        ByteBuffer.allocate(20 + data.length).putLong(NbdProtocol.OPTION_REPLY_MAGIC);
    wire.send(reply.putInt(option).putInt(type).putInt(data.length).put(data));
  }

  @Override
  public void close() {
    agreement.ifPresent(chosen -> chosen.export().close());
  }
}
