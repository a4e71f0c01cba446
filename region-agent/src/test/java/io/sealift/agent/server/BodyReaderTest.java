package io.sealift.agent.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BodyReaderTest {
  private static final StopSignal NEVER = () -> {};

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final BodyReader reader = new BodyReader(SystemRuntime.INSTANCE, channel);

  BodyReaderTest() {
    channel.pipeline().addLast(reader);
  }

  private static ByteBuf bytes(int length, int first) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (first + i);
    }
    return Unpooled.directBuffer(length).writeBytes(bytes);
  }

  @Test
  void readsABodyInOrder() throws Exception {
    channel.writeInbound(new DefaultHttpContent(bytes(5, 0)));
    channel.writeInbound(new DefaultLastHttpContent(bytes(3, 5)));

    byte[] read = new byte[8];
    reader.readFully(read, 7, NEVER);

    assertThat(read).containsExactly(0, 1, 2, 3, 4, 5, 6, 0);
    reader.readFully(read, 1, NEVER);

    assertThat(read[0]).isEqualTo((byte) 7);
  }

  @Test
  void theServerSeesAnEmptyBodyAndTheNextRequest() {
    channel.writeInbound(new DefaultHttpContent(bytes(5, 0)));
    channel.writeInbound(new DefaultLastHttpContent(bytes(3, 5)));
    channel.writeInbound("next request");

    assertThat(channel.inboundMessages())
        .containsExactly(LastHttpContent.EMPTY_LAST_CONTENT, "next request");
  }

  @Test
  void aLostConnectionEndsTheBody() {
    channel.writeInbound(new DefaultHttpContent(bytes(5, 0)));
    assertThat(channel.finish()).isFalse();

    assertThatThrownBy(() -> reader.readFully(new byte[6], 6, NEVER))
        .isInstanceOf(FailureException.class)
        .hasMessageContaining("too early");
  }

  @Test
  void aSlowReaderStopsTheSender() throws Exception {
    int piece = 64 << 10;
    int pieces = 0;
    while (channel.config().isAutoRead()) {
      channel.writeInbound(new DefaultHttpContent(bytes(piece, 0)));
      pieces++;
    }
    assertThat(pieces * piece).isBetween(1 << 20, 2 << 20);

    reader.readFully(new byte[piece], piece, NEVER);
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isFalse();

    reader.readFully(new byte[piece * pieces], piece * (pieces - 1), NEVER);
    channel.runPendingTasks();
    assertThat(channel.config().isAutoRead()).isTrue();
  }

  @Test
  void smallPartsKeepNoLargeBuffers() {
    ByteBuf received = bytes(64 << 10, 0);
    int parts = 0;
    while (channel.config().isAutoRead()) {
      channel.writeInbound(new DefaultHttpContent(received.retainedSlice(parts, 1)));
      parts++;
    }

    assertThat(parts).isLessThan(5_000);
    assertThat(received.refCnt()).isEqualTo(1);
    received.release();
  }

  @Test
  void afterTheEndOnlyTheServerDecidesWhenTheSocketIsRead() throws Exception {
    int max = 1 << 20;
    channel.writeInbound(new DefaultLastHttpContent(bytes(max, 0)));
    assertThat(channel.config().isAutoRead()).isTrue();
    channel.config().setAutoRead(false);

    reader.readFully(new byte[max], max, NEVER);
    channel.runPendingTasks();

    assertThat(channel.config().isAutoRead()).isFalse();
  }

  @Test
  void aClosedReaderKeepsNoMemoryAndDiscardsTheRest() throws Exception {
    List<ByteBuf> sent = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      if (i == 35) {
        reader.readFully(new byte[10], 10, NEVER);
        reader.close();
        channel.runPendingTasks();
        assertThat(channel.config().isAutoRead()).isTrue();
      }
      ByteBuf piece = bytes(64 << 10, 0);
      sent.add(piece);
      channel.writeInbound(new DefaultHttpContent(piece));
    }

    assertThat(sent).allMatch(piece -> piece.refCnt() == 0);
    assertThat(channel.config().isAutoRead()).isTrue();
  }
}
