package io.sealift.cli;

import com.sun.net.httpserver.HttpExchange;
import io.sealift.blocks.transfer.SealedChannel;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** The bodies of a request to the fake agent, and of its answer. */
record ExchangeWire(HttpExchange exchange) implements SealedChannel.ByteTransport {
  @Override
  @SuppressWarnings("ByteBufferBackingArray") // The buffer has its own array.
  public void write(ByteBuffer frame) {
    try {
      exchange.getResponseBody().write(frame.array(), 0, frame.position());
      exchange.getResponseBody().flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void read(byte[] into, int length, StopSignal stop) throws FailureException {
    try {
      new DataInputStream(exchange.getRequestBody()).readFully(into, 0, length);
    } catch (IOException e) {
      throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "the client has left", e);
    }
  }

  @Override
  public boolean hasInput() {
    return false;
  }
}
