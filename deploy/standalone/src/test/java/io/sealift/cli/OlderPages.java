package io.sealift.cli;

import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.copy.SnapshotId;
import io.sealift.delta.Pages;
import io.sealift.protocol.SegmentTransfer;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;

/** The pages of an older version of a disk, which an upload may name in place of their bytes. */
@SuppressWarnings("ArrayRecordComponent") // Never compared as a record.
record OlderPages(byte[] disk) {
  /** Answers a search for pages of an imported snapshot. */
  String find(String snapshotId, byte[] search) throws IOException {
    long[] own = new Pages(new SnapshotId(snapshotId)).fingerprints(disk, disk.length);
    Map<Long, Integer> known = new HashMap<>();
    for (int page = 0; page < own.length; page++) {
      known.putIfAbsent(own[page], page);
    }
    String fingerprints =
        StrictJson.mapper().readValue(search, SegmentTransfer.PageSearch.class).fingerprints();
    ByteBuffer wanted = ByteBuffer.wrap(Base64.getDecoder().decode(fingerprints));
    ByteBuffer found = ByteBuffer.allocate(wanted.remaining() / 2);
    while (wanted.hasRemaining()) {
      found.putInt(known.getOrDefault(wanted.getLong(), (int) PackedBlock.NONE));
    }
    return StrictJson.mapper()
        .writeValueAsString(
            new SegmentTransfer.FoundPages(Base64.getEncoder().encodeToString(found.array())));
  }

  /** Unpacks a block of this length. */
  byte[] unpack(byte[] message, int length) {
    byte[] block = new byte[length];
    long[] places = PackedBlock.unpack(message, block, length).orElseThrow().places();
    for (int page = 0; page < places.length; page++) {
      if (places[page] != PackedBlock.NONE) {
        int to = page * Pages.BYTES;
        int from = (int) places[page] * Pages.BYTES;
        System.arraycopy(disk, from, block, to, Math.min(Pages.BYTES, length - to));
      }
    }
    return block;
  }
}
