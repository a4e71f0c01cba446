package io.sealift.client.nbd;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalInt;

/**
 * Reads an export of an untrusted server, with one request at a time. The message of each {@code
 * IOException} is a phrase for users. After an exception, the client is unusable. Confined to one
 * thread.
 */
public final class NbdClient {
  private static final int MAX_STATUS_BYTES = 1 << 30;
  private static final int EXTENT_BYTES = 8;
  private static final String MALFORMED_REPLY = "the server sent a malformed reply";

  private final NbdMessageChannel channel;
  private OptionalInt allocationId = OptionalInt.empty();
  private boolean structuredReplies;
  private long sizeBytes = -1;
  private boolean readOnly;
  private String refusalReason = "";
  private long cookie;
  private long mappedEnd;

  /** Receives a byte range of the disk that may hold data. The end is exclusive. */
  @FunctionalInterface
  public interface RangeConsumer {
    void add(long start, long end);
  }

  /** Receives the payload of one part of a structured reply. */
  @FunctionalInterface
  private interface ChunkHandler {
    void receive(short type, int payloadBytes) throws IOException;
  }

  private NbdClient(ByteChannel channel) {
    this.channel = new NbdMessageChannel(channel);
  }

  /**
   * Performs the handshake for an export on a new, blocking connection. The caller enforces
   * timeouts, and closes the channel.
   *
   * @throws IOException if the server refuses the export, or violates the protocol
   */
  public static NbdClient open(ByteChannel channel, String export) throws IOException {
    NbdClient client = new NbdClient(channel);
    try {
      client.negotiate(export);
    } catch (BufferUnderflowException e) {
      throw new IOException(MALFORMED_REPLY, e);
    }
    return client;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  public boolean isReadOnly() {
    return readOnly;
  }

  private void negotiate(String export) throws IOException {
    ByteBuffer greeting = channel.receive(18);
    NbdMessageChannel.require(
        greeting.getLong() == NbdProtocol.MAGIC
            && greeting.getLong() == NbdProtocol.OPTION_MAGIC
            && (greeting.getShort() & NbdProtocol.FLAG_FIXED_NEWSTYLE) != 0,
        "the server does not speak the \"fixed newstyle\" form of NBD");
    channel.send(ByteBuffer.allocate(Integer.BYTES).putInt(NbdProtocol.FLAG_FIXED_NEWSTYLE));
    structuredReplies = sendOption(NbdProtocol.OPT_STRUCTURED_REPLY, new byte[0]);
    byte[] query = NbdMessageChannel.lengthPrefixed(NbdProtocol.ALLOCATION_CONTEXT, 0).array();
    byte[] contexts =
        NbdMessageChannel.lengthPrefixed(export, Integer.BYTES + query.length)
            .putInt(1)
            .put(query)
            .array();
    if (!structuredReplies || !sendOption(NbdProtocol.OPT_SET_META_CONTEXT, contexts)) {
      allocationId = OptionalInt.empty();
    }
    if (!sendOption(
        NbdProtocol.OPT_GO, NbdMessageChannel.lengthPrefixed(export, Short.BYTES).array())) {
      throw new IOException("the server refuses this export" + refusalReason);
    }
    NbdMessageChannel.require(sizeBytes >= 0, MALFORMED_REPLY);
  }

  /**
   * Sends an NBD handshake option, processes the replies, and returns whether the server accepted
   * the option.
   */
  private boolean sendOption(int option, byte[] data) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(16 + data.length).putLong(NbdProtocol.OPTION_MAGIC);
    channel.send(request.putInt(option).putInt(data.length).put(data));
    while (true) {
      ByteBuffer header = channel.receive(20);
      NbdMessageChannel.require(
          header.getLong() == NbdProtocol.OPTION_REPLY_MAGIC && header.getInt() == option,
          MALFORMED_REPLY);
      int type = header.getInt();
      ByteBuffer reply = channel.receiveOption(header.getInt());
      if (type == NbdProtocol.REP_ACK) {
        return true;
      } else if (type < 0) {
        refusalReason = formatReason(reply);
        return false;
      } else if (type == NbdProtocol.REP_META_CONTEXT) {
        allocationId = OptionalInt.of(reply.getInt());
        NbdMessageChannel.require(
            reply.equals(StandardCharsets.UTF_8.encode(NbdProtocol.ALLOCATION_CONTEXT)),
            MALFORMED_REPLY);
      } else if (type == NbdProtocol.REP_INFO && reply.getShort() == NbdProtocol.INFO_EXPORT) {
        sizeBytes = reply.getLong();
        readOnly = (reply.getShort() & NbdProtocol.FLAG_READ_ONLY) != 0;
      }
    }
  }

  private static String formatReason(ByteBuffer text) {
    return text.hasRemaining()
        ? ": " + NbdMessageChannel.printable(StandardCharsets.UTF_8.decode(text).toString())
        : "";
  }

  /**
   * Passes the ranges that may hold data to {@code rangeConsumer}, starting at {@code position}.
   * Skips a range only if the server reports that it reads as zeros.
   *
   * @return the end of the examined part, which is after the position
   */
  public long findData(long position, RangeConsumer rangeConsumer) throws IOException {
    if (allocationId.isEmpty()) {
      rangeConsumer.add(position, sizeBytes);
      return sizeBytes;
    }
    mappedEnd = position;
    exchange(
        NbdProtocol.CMD_BLOCK_STATUS,
        position,
        Math.min(MAX_STATUS_BYTES, sizeBytes - position),
        (type, payloadBytes) -> {
          NbdMessageChannel.require(
              type == NbdProtocol.REPLY_TYPE_BLOCK_STATUS
                  && mappedEnd == position
                  && payloadBytes % EXTENT_BYTES == Integer.BYTES
                  && channel.receive(Integer.BYTES).getInt() == allocationId.orElseThrow(),
              MALFORMED_REPLY);
          for (int remainingExtents = payloadBytes / EXTENT_BYTES;
              remainingExtents > 0;
              remainingExtents--) {
            ByteBuffer extent = channel.receive(EXTENT_BYTES);
            long length = Math.min(Integer.toUnsignedLong(extent.getInt()), sizeBytes - mappedEnd);
            if (length > 0 && (extent.getInt() & NbdProtocol.STATE_ZERO) == 0) {
              rangeConsumer.add(mappedEnd, mappedEnd + length);
            }
            mappedEnd += length;
          }
        });
    NbdMessageChannel.require(mappedEnd > position, MALFORMED_REPLY);
    return mappedEnd;
  }

  /**
   * Reads {@code length} bytes, from 1 to 32 MiB, into the start of the array.
   *
   * @throws IOException if the server reports an error, or its reply does not cover each byte
   *     exactly once
   */
  public void read(long position, byte[] target, int length) throws IOException {
    BitSet covered = new BitSet(length);
    exchange(
        NbdProtocol.CMD_READ,
        position,
        length,
        (type, payloadBytes) -> {
          boolean isHole =
              type == NbdProtocol.REPLY_TYPE_OFFSET_HOLE
                  && payloadBytes == Long.BYTES + Integer.BYTES;
          NbdMessageChannel.require(
              isHole || (type == NbdProtocol.REPLY_TYPE_OFFSET_DATA && payloadBytes > Long.BYTES),
              MALFORMED_REPLY);
          long offset = channel.receive(Long.BYTES).getLong() - position;
          int count = isHole ? channel.receive(Integer.BYTES).getInt() : payloadBytes - Long.BYTES;
          NbdMessageChannel.require(
              count > 0 && offset >= 0 && offset <= length - count, MALFORMED_REPLY);
          int start = (int) offset;
          NbdMessageChannel.require(covered.get(start, start + count).isEmpty(), MALFORMED_REPLY);
          covered.set(start, start + count);
          if (isHole) {
            Arrays.fill(target, start, start + count, (byte) 0);
          } else {
            channel.readFully(ByteBuffer.wrap(target, start, count));
          }
        });
    if (structuredReplies) {
      NbdMessageChannel.require(covered.nextClearBit(0) == length, MALFORMED_REPLY);
    } else {
      channel.readFully(ByteBuffer.wrap(target, 0, length));
    }
  }

  /**
   * Sends a request, and receives its reply. For an NBD simple reply, it reads only the header, and
   * the caller reads the data.
   */
  private void exchange(short command, long position, long length, ChunkHandler chunkHandler)
      throws IOException {
    new NbdRequest((short) 0, command, ++cookie, position, length).send(channel);
    boolean done = false;
    while (!done) {
      ByteBuffer header = channel.receive(16);
      int magic = header.getInt();
      NbdMessageChannel.require(header.getLong(Long.BYTES) == cookie, MALFORMED_REPLY);
      if (magic == NbdProtocol.SIMPLE_REPLY_MAGIC) {
        int error = header.getInt();
        if (error != 0) {
          throw failure(error, position, "");
        }
        NbdMessageChannel.require(!structuredReplies, MALFORMED_REPLY);
        return;
      }
      NbdMessageChannel.require(
          structuredReplies && magic == NbdProtocol.STRUCTURED_REPLY_MAGIC, MALFORMED_REPLY);
      done = (header.getShort() & NbdProtocol.REPLY_FLAG_DONE) != 0;
      short type = header.getShort();
      int payloadBytes = channel.receive(Integer.BYTES).getInt();
      if (type < 0) {
        NbdMessageChannel.require(payloadBytes >= Integer.BYTES + Short.BYTES, MALFORMED_REPLY);
        ByteBuffer payload = channel.receiveOption(payloadBytes);
        int error = payload.getInt();
        int textBytes = Math.min(Short.toUnsignedInt(payload.getShort()), payload.remaining());
        throw failure(error, position, formatReason(payload.slice(payload.position(), textBytes)));
      } else if (type != NbdProtocol.REPLY_TYPE_NONE || payloadBytes != 0) {
        chunkHandler.receive(type, payloadBytes);
      }
    }
  }

  private static IOException failure(int error, long position, String reason) {
    return new IOException(
        "the server reports error %d at byte %d%s".formatted(error, position, reason));
  }

  /** Sends {@code NBD_CMD_DISC}, so that the server logs no error when the connection closes. */
  public void disconnect() throws IOException {
    new NbdRequest((short) 0, NbdProtocol.CMD_DISC, ++cookie, 0, 0).send(channel);
  }
}
