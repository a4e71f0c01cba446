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
  private static final int LEGACY_PADDING_BYTES = 124;

  private final NbdMessageChannel channel;
  private final NbdExports exports;
  private boolean needsPadding;
  private boolean structuredReplies;
  private int option;
  private Optional<String> allocationExportName = Optional.empty();
  private Optional<NegotiatedSession> session = Optional.empty();

  /**
   * The export and the protocol extensions that the client has negotiated.
   *
   * @param structuredReplies whether the client accepts NBD structured replies
   * @param allocation whether the client may ask which ranges of the disk are holes
   */
  record NegotiatedSession(
      NbdExports.Export export, boolean structuredReplies, boolean allocation) {}

  NbdHandshake(NbdMessageChannel channel, NbdExports exports) {
    this.channel = channel;
    this.exports = exports;
  }

  /**
   * Runs the NBD handshake: answers the client's option requests until it has chosen an export.
   * Returns empty if the client aborts.
   */
  Optional<NegotiatedSession> run() throws IOException {
    channel.send(
        ByteBuffer.allocate(18)
            .putLong(NbdProtocol.MAGIC)
            .putLong(NbdProtocol.OPTION_MAGIC)
            .putShort(SERVER_FLAGS));
    int flags = channel.receive(Integer.BYTES).getInt();
    NbdMessageChannel.require((flags & ~SERVER_FLAGS) == 0, "unknown flags of a client");
    needsPadding = (flags & NbdProtocol.FLAG_NO_ZEROES) == 0;
    while (session.isEmpty() && option != NbdProtocol.OPT_ABORT) {
      ByteBuffer header = channel.receive(16);
      NbdMessageChannel.require(header.getLong() == NbdProtocol.OPTION_MAGIC, "not an option");
      option = header.getInt();
      try {
        handleOption(channel.receiveOption(header.getInt()));
      } catch (BufferUnderflowException e) {
        replyError(NbdProtocol.REP_ERR_INVALID, "the option has a wrong length");
      } catch (FailureException e) {
        NbdMessageChannel.require(
            option != NbdProtocol.OPT_EXPORT_NAME, "this option has no reply for errors");
        replyError(
            e.code() == FailureCode.TICKET_REFUSED
                ? NbdProtocol.REP_ERR_POLICY
                : NbdProtocol.REP_ERR_UNKNOWN,
            e.getMessage());
      }
    }
    return session;
  }

  private void handleOption(ByteBuffer data) throws IOException, FailureException {
    switch (option) {
      case NbdProtocol.OPT_EXPORT_NAME -> {
        long sizeBytes =
            selectExport(StandardCharsets.UTF_8.decode(data).toString()).disk().sizeBytes();
        byte[] padding = new byte[needsPadding ? LEGACY_PADDING_BYTES : 0];
        channel.send(
            ByteBuffer.allocate(10 + padding.length)
                .putLong(sizeBytes)
                .putShort(EXPORT_FLAGS)
                .put(padding));
      }
      case NbdProtocol.OPT_ABORT -> acknowledge();
      case NbdProtocol.OPT_LIST -> {
        requireRemaining(data, 0);
        for (String name : exports.names()) {
          reply(NbdProtocol.REP_SERVER, NbdMessageChannel.lengthPrefixed(name, 0).array());
        }
        acknowledge();
      }
      case NbdProtocol.OPT_INFO -> {
        try (NbdExports.Export export = exports.open(requestedName(data))) {
          sendExportInfo(export);
        }
      }
      case NbdProtocol.OPT_GO -> sendExportInfo(selectExport(requestedName(data)));
      case NbdProtocol.OPT_STRUCTURED_REPLY -> {
        requireRemaining(data, 0);
        structuredReplies = true;
        acknowledge();
      }
      case NbdProtocol.OPT_LIST_META_CONTEXT, NbdProtocol.OPT_SET_META_CONTEXT ->
          handleMetaContextOption(data);
      default -> replyError(NbdProtocol.REP_ERR_UNSUP, "the option is not supported");
    }
  }

  private NbdExports.Export selectExport(String name) throws FailureException {
    NbdExports.Export export = exports.open(name);
    session =
        Optional.of(
            new NegotiatedSession(
                export, structuredReplies, allocationExportName.equals(Optional.of(name))));
    return export;
  }

  private void sendExportInfo(NbdExports.Export export) throws IOException {
    ByteBuffer exportInfo = ByteBuffer.allocate(12).putShort(NbdProtocol.INFO_EXPORT);
    reply(
        NbdProtocol.REP_INFO,
        exportInfo.putLong(export.disk().sizeBytes()).putShort(EXPORT_FLAGS).array());
    ByteBuffer blockSizeInfo = ByteBuffer.allocate(14).putShort(NbdProtocol.INFO_BLOCK_SIZE);
    reply(
        NbdProtocol.REP_INFO,
        blockSizeInfo
            .putInt(1)
            .putInt(PREFERRED_READ_BYTES)
            .putInt(NbdProtocol.MAX_PAYLOAD_BYTES)
            .array());
    acknowledge();
  }

  private void handleMetaContextOption(ByteBuffer data) throws IOException {
    boolean isListRequest = option == NbdProtocol.OPT_LIST_META_CONTEXT;
    if (!isListRequest && !structuredReplies) {
      replyError(NbdProtocol.REP_ERR_INVALID, "ask for structured replies first");
      return;
    }
    String name = readString(data);
    long queryCount = Integer.toUnsignedLong(data.getInt());
    boolean matches = isListRequest && queryCount == 0;
    for (long i = 0; i < queryCount; i++) {
      String query = readString(data);
      matches |=
          query.equals(NbdProtocol.ALLOCATION_CONTEXT) || (isListRequest && query.equals("base:"));
    }
    requireRemaining(data, 0);
    if (!isListRequest) {
      allocationExportName = matches ? Optional.of(name) : Optional.empty();
    }
    if (matches) {
      // The reply is a 4-byte context id and the name, so the id replaces the length prefix.
      reply(
          NbdProtocol.REP_META_CONTEXT,
          NbdMessageChannel.lengthPrefixed(NbdProtocol.ALLOCATION_CONTEXT, 0)
              .putInt(0, isListRequest ? 0 : ALLOCATION_ID)
              .array());
    }
    acknowledge();
  }

  /**
   * Parses the export name of {@code NBD_OPT_INFO} or {@code NBD_OPT_GO}. Ignores the information
   * requests, because every client gets the same replies.
   */
  private static String requestedName(ByteBuffer data) {
    String name = readString(data);
    requireRemaining(data, Short.toUnsignedInt(data.getShort()) * Short.BYTES);
    return name;
  }

  private static String readString(ByteBuffer data) {
    int length = data.getInt();
    if (length < 0 || length > data.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    data.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static void requireRemaining(ByteBuffer data, int bytes) {
    if (data.remaining() != bytes) {
      throw new BufferUnderflowException();
    }
  }

  private void acknowledge() throws IOException {
    reply(NbdProtocol.REP_ACK, new byte[0]);
  }

  private void replyError(int type, @Nullable String message) throws IOException {
    reply(type, NbdMessageChannel.printable(message).getBytes(StandardCharsets.UTF_8));
  }

  private void reply(int type, byte[] data) throws IOException {
    ByteBuffer reply =
        ByteBuffer.allocate(20 + data.length).putLong(NbdProtocol.OPTION_REPLY_MAGIC);
    channel.send(reply.putInt(option).putInt(type).putInt(data.length).put(data));
  }

  @Override
  public void close() {
    session.ifPresent(negotiated -> negotiated.export().close());
  }
}
