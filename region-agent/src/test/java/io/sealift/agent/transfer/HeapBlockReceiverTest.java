package io.sealift.agent.transfer;

import java.nio.ByteBuffer;

/** The further connections of a long link read into the heap. */
class HeapBlockReceiverTest extends BlockReceiverContract {
  @Override
  ByteBuffer memory(int length) {
    return ByteBuffer.allocate(length);
  }
}
