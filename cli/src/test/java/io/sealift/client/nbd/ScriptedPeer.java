package io.sealift.client.nbd;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.protocol.message.TextSanitizer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Plays fixed bytes to the NBD server or client, without threads, and records their output. */
public final class ScriptedPeer implements ByteChannel {
  private static final int DISK_BYTES = 1000;
  private static final ReplyBufferPool.Buffer BUFFER = new ReplyBufferPool.Buffer(1024);
  private final ByteBuffer input;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  /** A server's handshake for a read-only disk of 1000 bytes, with structured replies and holes. */
  static final String HANDSHAKE =
      """
      4e42444d41474943 49484156454f5054 0003
      0003e889045565a9 00000008 00000001 00000000
      0003e889045565a9 0000000a 00000004 00000013 00000001 626173653a616c6c6f636174696f6e
      0003e889045565a9 0000000a 00000001 00000000
      0003e889045565a9 00000007 00000003 0000000c 0000 00000000000003e8 0003
      0003e889045565a9 00000007 00000001 00000000
      """;

  public ScriptedPeer(byte[] input) {
    this.input = ByteBuffer.wrap(input);
  }

  static ScriptedPeer ofHex(String text) {
    return new ScriptedPeer(HexFormat.of().parseHex(text.replaceAll("\\s", "")));
  }

  /** Returns the bytes of a correct client. */
  public static byte[] requests() {
    return new ScriptedPeer(new ScriptedPeer(ofHex(HANDSHAKE).runClient()).runServer()).runClient();
  }

  /** Returns the bytes that the client sends. */
  public byte[] runClient() {
    try {
      NbdClient client = NbdClient.open(this, "disk");
      client.findData(0, (start, end) -> Objects.checkFromToIndex(start, end, client.sizeBytes()));
      client.read(496, new byte[8], 8);
    } catch (IOException e) {
      assertThat(e.getMessage()).matches(TextSanitizer::isPrintable);
    }
    return output.toByteArray();
  }

  /** Returns the bytes that the server sends. */
  public byte[] runServer() {
    NbdMessageChannel channel = new NbdMessageChannel(this);
    try (NbdHandshake handshake = new NbdHandshake(channel, new HalfEmpty())) {
      Optional<NbdHandshake.NegotiatedSession> agreement = handshake.run();
      while (agreement.isPresent()) {
        new NbdReplyWriter(channel, agreement.get(), NbdRequest.receive(channel), BUFFER).send();
      }
    } catch (IOException e) {
      // The input has ended, or breaks the protocol.
    }
    return output.toByteArray();
  }

  @Override
  public int read(ByteBuffer into) {
    if (!input.hasRemaining()) {
      return -1;
    }
    into.put(input.get());
    return 1;
  }

  @Override
  public int write(ByteBuffer from) {
    output.write(from.get());
    return 1;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  @Override
  public void close() {}

  private static final class HalfEmpty implements NbdExports, FileDisk.SparseFile {
    @Override
    public List<String> names() {
      return List.of("disk");
    }

    @Override
    public Export open(String name) {
      return new Export(this, () -> {});
    }

    @Override
    public long sizeBytes() {
      return DISK_BYTES;
    }

    @Override
    public long nextData(long position) {
      return Math.max(position, DISK_BYTES / 2);
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
      assertThat(position).isBetween(0L, (long) DISK_BYTES - length);
    }
  }
}
