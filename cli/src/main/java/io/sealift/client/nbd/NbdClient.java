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
  private static final String MALFORMED = "the server sent a malformed reply";

  private final NbdMessageChannel wire;
  private OptionalInt allocationId = OptionalInt.empty();
  private boolean structured;
  private long sizeBytes = -1;
  private boolean readOnly;
  private String refusal = "";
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
    this.wire = new NbdMessageChannel(channel);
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
      throw new IOException(MALFORMED, e);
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
    ByteBuffer greeting = wire.receive(18);
    NbdMessageChannel.require(
        greeting.getLong() == NbdProtocol.MAGIC
            && greeting.getLong() == NbdProtocol.OPTION_MAGIC
            && (greeting.getShort() & NbdProtocol.FLAG_FIXED_NEWSTYLE) != 0,
        "the server does not speak the \"fixed newstyle\" form of NBD");
    wire.send(ByteBuffer.allocate(Integer.BYTES).putInt(NbdProtocol.FLAG_FIXED_NEWSTYLE));
    structured = ask(NbdProtocol.OPT_STRUCTURED_REPLY, new byte[0]);
    byte[] query = NbdMessageChannel.counted(NbdProtocol.ALLOCATION, 0).array();
    byte[] contexts =
        NbdMessageChannel.counted(export, Integer.BYTES + query.length)
            .putInt(1)
            .put(query)
            .array();
    if (!structured || !ask(NbdProtocol.OPT_SET_META_CONTEXT, contexts)) {
      allocationId = OptionalInt.empty();
    }
    if (!ask(NbdProtocol.OPT_GO, NbdMessageChannel.counted(export, Short.BYTES).array())) {
      throw new IOException("the server refuses this export" + refusal);
    }
    NbdMessageChannel.require(sizeBytes >= 0, MALFORMED);
  }

  /**
   * Sends an NBD handshake option, processes the replies, and returns whether the server accepted
   * the option.
   */
  private boolean ask(int option, byte[] data) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(16 + data.length).putLong(NbdProtocol.OPTION_MAGIC);
    wire.send(request.putInt(option).putInt(data.length).put(data));
    while (true) {
      ByteBuffer header = wire.receive(20);
      NbdMessageChannel.require(
          header.getLong() == NbdProtocol.OPTION_REPLY_MAGIC && header.getInt() == option,
          MALFORMED);
      int type = header.getInt();
      ByteBuffer reply = wire.receiveOption(header.getInt());
      if (type == NbdProtocol.REP_ACK) {
        return true;
      } else if (type < 0) {
        refusal = reasonIn(reply);
        return false;
      } else if (type == NbdProtocol.REP_META_CONTEXT) {
        allocationId = OptionalInt.of(reply.getInt());
        NbdMessageChannel.require(
            reply.equals(StandardCharsets.UTF_8.encode(NbdProtocol.ALLOCATION)), MALFORMED);
      } else if (type == NbdProtocol.REP_INFO && reply.getShort() == NbdProtocol.INFO_EXPORT) {
        sizeBytes = reply.getLong();
        readOnly = (reply.getShort() & NbdProtocol.FLAG_READ_ONLY) != 0;
      }
    }
  }

  private static String reasonIn(ByteBuffer text) {
    return text.hasRemaining()
        ? ": " + NbdMessageChannel.printable(StandardCharsets.UTF_8.decode(text).toString())
        : "";
  }

  /**
   * Passes the ranges that may hold data to {@code data}, starting at {@code position}. Skips a
   * range only if the server reports that it reads as zeros.
   *
   * @return the end of the examined part, which is after the position
   */
  public long findData(long position, RangeConsumer data) throws IOException {
    if (allocationId.isEmpty()) {
      data.add(position, sizeBytes);
      return sizeBytes;
    }
    mappedEnd = position;
    exchange(
        NbdProtocol.CMD_BLOCK_STATUS,
        position,
        Math.min(MAX_STATUS_BYTES, sizeBytes - position),
        (type, bytes) -> {
          NbdMessageChannel.require(
              type == NbdProtocol.REPLY_TYPE_BLOCK_STATUS
                  && mappedEnd == position
                  && bytes % EXTENT_BYTES == Integer.BYTES
                  && wire.receive(Integer.BYTES).getInt() == allocationId.orElseThrow(),
              MALFORMED);
          for (int left = bytes / EXTENT_BYTES; left > 0; left--) {
            ByteBuffer extent = wire.receive(EXTENT_BYTES);
            long length = Math.min(Integer.toUnsignedLong(extent.getInt()), sizeBytes - mappedEnd);
            if (length > 0 && (extent.getInt() & NbdProtocol.STATE_ZERO) == 0) {
              data.add(mappedEnd, mappedEnd + length);
            }
            mappedEnd += length;
          }
        });
    NbdMessageChannel.require(mappedEnd > position, MALFORMED);
    return mappedEnd;
  }

  /**
   * Reads {@code length} bytes, from 1 to 32 MiB, into the start of the array.
   *
   * @throws IOException if the server reports an error, or its reply does not cover each byte
   *     exactly once
   */
  public void read(long position, byte[] into, int length) throws IOException {
    BitSet covered = new BitSet(length);
    exchange(
        NbdProtocol.CMD_READ,
        position,
        length,
        (type, bytes) -> {
          boolean hole =
              type == NbdProtocol.REPLY_TYPE_OFFSET_HOLE && bytes == Long.BYTES + Integer.BYTES;
          NbdMessageChannel.require(
              hole || (type == NbdProtocol.REPLY_TYPE_OFFSET_DATA && bytes > Long.BYTES),
              MALFORMED);
          long offset = wire.receive(Long.BYTES).getLong() - position;
          int count = hole ? wire.receive(Integer.BYTES).getInt() : bytes - Long.BYTES;
          NbdMessageChannel.require(
              count > 0 && offset >= 0 && offset <= length - count, MALFORMED);
          int start = (int) offset;
          NbdMessageChannel.require(covered.get(start, start + count).isEmpty(), MALFORMED);
          covered.set(start, start + count);
          if (hole) {
            Arrays.fill(into, start, start + count, (byte) 0);
          } else {
            wire.fill(ByteBuffer.wrap(into, start, count));
          }
        });
    if (structured) {
      NbdMessageChannel.require(covered.nextClearBit(0) == length, MALFORMED);
    } else {
      wire.fill(ByteBuffer.wrap(into, 0, length));
    }
  }

  /**
   * Sends a request, and receives its reply. For an NBD simple reply, it reads only the header, and
   * the caller reads the data.
   */
  private void exchange(short command, long position, long length, ChunkHandler chunks)
      throws IOException {
    new NbdRequest((short) 0, command, ++cookie, position, length).send(wire);
    boolean done = false;
    while (!done) {
      ByteBuffer header = wire.receive(16);
      int magic = header.getInt();
      NbdMessageChannel.require(header.getLong(Long.BYTES) == cookie, MALFORMED);
      if (magic == NbdProtocol.SIMPLE_REPLY_MAGIC) {
        int error = header.getInt();
        if (error != 0) {
          throw failure(error, position, "");
        }
        NbdMessageChannel.require(!structured, MALFORMED);
        return;
      }
      NbdMessageChannel.require(
          structured && magic == NbdProtocol.STRUCTURED_REPLY_MAGIC, MALFORMED);
      done = (header.getShort() & NbdProtocol.REPLY_FLAG_DONE) != 0;
      short type = header.getShort();
      int bytes = wire.receive(Integer.BYTES).getInt();
      if (type < 0) {
        NbdMessageChannel.require(bytes >= Integer.BYTES + Short.BYTES, MALFORMED);
        ByteBuffer payload = wire.receiveOption(bytes);
        int error = payload.getInt();
        int textBytes = Math.min(Short.toUnsignedInt(payload.getShort()), payload.remaining());
        throw failure(error, position, reasonIn(payload.slice(payload.position(), textBytes)));
      } else if (type != NbdProtocol.REPLY_TYPE_NONE || bytes != 0) {
        chunks.receive(type, bytes);
      }
    }
  }

  private static IOException failure(int error, long position, String reason) {
    return new IOException(
        "the server reports error %d at byte %d%s".formatted(error, position, reason));
  }

  /** Sends {@code NBD_CMD_DISC}, so that the server logs no error when the connection closes. */
  public void disconnect() throws IOException {
    new NbdRequest((short) 0, NbdProtocol.CMD_DISC, ++cookie, 0, 0).send(wire);
  }
}
