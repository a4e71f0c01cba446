package io.sealift.client.nbd;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers one request, on one thread. The replies of a connection are serialized by locking its
 * {@link NbdMessageChannel}.
 */
final class NbdReplyWriter {
  private static final Logger LOGGER = LoggerFactory.getLogger(NbdReplyWriter.class);
  private static final int CHUNK_HEADER_BYTES = 20;
  private static final int EXTENT_BYTES = 8;

  private final NbdMessageChannel channel;
  private final NbdHandshake.NegotiatedSession session;
  private final FileDisk.SparseFile export;
  private final NbdRequest request;
  private final byte[] data;
  private final ByteBuffer message;

  private record Extent(long end, boolean hole) {}

  NbdReplyWriter(
      NbdMessageChannel channel,
      NbdHandshake.NegotiatedSession session,
      NbdRequest request,
      ReplyBufferPool.Buffer buffer) {
    this.channel = channel;
    this.session = session;
    this.export = session.export().disk();
    this.request = request;
    this.data = buffer.data;
    this.message = buffer.message;
  }

  /** Sends the whole reply. After an exception, the connection is unusable. */
  @SuppressWarnings("checkstyle:IllegalCatch") // Report bugs as EIO; QEMU retries a disconnect.
  void send() throws IOException {
    try {
      handleRequest();
    } catch (FailureException e) {
      sendError(
          e.code() == FailureCode.TICKET_REFUSED ? NbdProtocol.EPERM : NbdProtocol.EIO,
          e.getMessage());
    } catch (RuntimeException e) {
      if (channel.channel().isOpen()) {
        LOGGER.atError().setCause(e).log("an NBD request failed by a defect");
      }
      sendError(NbdProtocol.EIO, "internal error; see the log of the server");
    }
  }

  private void handleRequest() throws IOException, FailureException {
    short type = request.type();
    if (type == NbdProtocol.CMD_WRITE
        || type == NbdProtocol.CMD_TRIM
        || type == NbdProtocol.CMD_WRITE_ZEROES) {
      sendError(NbdProtocol.EPERM, "the export is read-only");
    } else if (request.position() < 0
        || request.length() == 0
        || request.position() > export.sizeBytes() - request.length()) {
      sendError(NbdProtocol.EINVAL, "the range is empty or outside the disk");
    } else if (type == NbdProtocol.CMD_BLOCK_STATUS
        && session.allocation()
        && (request.flags() & ~NbdProtocol.CMD_FLAG_REQ_ONE) == 0) {
      sendExtents();
    } else if (type != NbdProtocol.CMD_READ
        || request.flags() != 0
        || request.length() > NbdProtocol.MAX_PAYLOAD_BYTES) {
      sendError(NbdProtocol.EINVAL, "the command, its flags or its length are not supported");
    } else if (session.structuredReplies()) {
      sendStructuredReply();
    } else {
      sendSimpleReply();
    }
  }

  private Extent extentAt(long position) {
    long nextData = export.nextData(position);
    boolean hole = nextData > position;
    long end = hole ? nextData : export.endOfData(position);
    if (end <= position) {
      throw new IllegalStateException("empty extent at " + position);
    }
    return new Extent(Math.min(end, request.end()), hole);
  }

  private void sendExtents() throws IOException {
    startChunk(NbdProtocol.REPLY_TYPE_BLOCK_STATUS, true).putInt(NbdHandshake.ALLOCATION_ID);
    long position = request.position();
    do {
      Extent extent = extentAt(position);
      message.putInt((int) (extent.end() - position));
      message.putInt(extent.hole() ? NbdProtocol.STATE_HOLE | NbdProtocol.STATE_ZERO : 0);
      position = extent.end();
    } while (position < request.end()
        && request.flags() != NbdProtocol.CMD_FLAG_REQ_ONE
        && message.remaining() >= EXTENT_BYTES);
    sendChunk();
  }

  private void sendStructuredReply() throws IOException, FailureException {
    long position = request.position();
    while (position < request.end()) {
      Extent extent = extentAt(position);
      if (extent.hole()) {
        // Read one byte to trigger the permission check, even if the requested range is a hole.
        export.read(position, data, 0, 1);
        startChunk(NbdProtocol.REPLY_TYPE_OFFSET_HOLE, extent.end() == request.end());
        message.putLong(position).putInt((int) (extent.end() - position));
        sendChunk();
        position = extent.end();
      }
      while (position < extent.end()) {
        int length = readChunk(position, extent.end());
        startChunk(NbdProtocol.REPLY_TYPE_OFFSET_DATA, position + length == request.end());
        message.putLong(position).put(data, 0, length);
        sendChunk();
        position += length;
      }
    }
  }

  /**
   * Sends the data as an NBD simple reply. If a read fails after the header was sent, closes the
   * connection, because the protocol has no other way to report the error.
   */
  private void sendSimpleReply() throws IOException, FailureException {
    long position = request.position();
    int length = readChunk(position, request.end());
    synchronized (channel) {
      try {
        channel.send(startSimpleReply(0).put(data, 0, length));
        for (position += length; position < request.end(); position += length) {
          length = readChunk(position, request.end());
          channel.send(message.clear().put(data, 0, length));
        }
      } finally {
        // The reply is incomplete. Close before releasing the lock, or the client would read
        // another thread's reply as the rest of this one.
        if (position < request.end()) {
          channel.channel().close();
        }
      }
    }
  }

  private int readChunk(long position, long end) throws FailureException {
    int length = (int) Math.min(data.length, end - position);
    export.read(position, data, 0, length);
    return length;
  }

  private void sendError(int error, @Nullable String reason) throws IOException {
    if (session.structuredReplies()) {
      byte[] text = NbdMessageChannel.printable(reason).getBytes(StandardCharsets.UTF_8);
      startChunk(NbdProtocol.REPLY_TYPE_ERROR, true)
          .putInt(error)
          .putShort((short) text.length)
          .put(text);
      sendChunk();
    } else {
      synchronized (channel) {
        channel.send(startSimpleReply(error));
      }
    }
  }

  private ByteBuffer startSimpleReply(int error) {
    return message
        .clear()
        .putInt(NbdProtocol.SIMPLE_REPLY_MAGIC)
        .putInt(error)
        .putLong(request.cookie());
  }

  private ByteBuffer startChunk(short type, boolean isLast) {
    message
        .clear()
        .putInt(NbdProtocol.STRUCTURED_REPLY_MAGIC)
        .putShort(isLast ? NbdProtocol.REPLY_FLAG_DONE : 0);
    return message.putShort(type).putLong(request.cookie()).position(CHUNK_HEADER_BYTES);
  }

  private void sendChunk() throws IOException {
    message.putInt(CHUNK_HEADER_BYTES - Integer.BYTES, message.position() - CHUNK_HEADER_BYTES);
    synchronized (channel) {
      channel.send(message);
    }
  }
}
