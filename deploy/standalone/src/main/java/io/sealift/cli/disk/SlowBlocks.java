package io.sealift.cli.disk;

import io.sealift.agent.snapshot.PackedBlock;
import io.sealift.cipher.TransferCipher;
import io.sealift.delta.Pages;
import io.sealift.protocol.SegmentTransfer.PageSearch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs the blocks of a segment for a slow link. Asks the agent which of their pages it has in an
 * older version, for many blocks at once. Confined to one thread.
 */
final class SlowBlocks implements AutoCloseable {
  /** Asks the agent for pages with these fingerprints. */
  @FunctionalInterface
  interface Search {
    /** Returns the number of each page in the older version, or {@link PackedBlock#NONE}. */
    long[] find(long[] fingerprints) throws IOException, InterruptedException;
  }

  private static final Logger LOGGER = LoggerFactory.getLogger(SlowBlocks.class);

  private final HeldBlocks file;
  private final BitSet blocks;
  private final Pages pages;
  private final Optional<Search> search;
  private final TransferCipher cipher;

  /** The found pages of the next blocks. */
  private final Map<Integer, long[]> found = new HashMap<>();

  /**
   * Creates a packer.
   *
   * @param blocks will be packed in ascending order
   * @param search is empty if there is no older version
   * @param key the key of the transfer
   */
  SlowBlocks(HeldBlocks file, BitSet blocks, Pages pages, Optional<Search> search, byte[] key) {
    this.file = file;
    this.blocks = blocks;
    this.pages = pages;
    this.search = search;
    this.cipher = new TransferCipher(key);
  }

  /** Packs a block. Its bytes are at the start of {@code plain}. */
  byte[] pack(int block, byte[] plain, int length) throws IOException, InterruptedException {
    if (search.isPresent() && !found.containsKey(block)) {
      findFrom(block, plain.length, search.get());
    }
    long[] none = new long[Pages.count(length)];
    Arrays.fill(none, PackedBlock.NONE);
    ByteBuffer tag = ByteBuffer.allocate(TransferCipher.OVERHEAD);
    cipher.fingerprint(block, plain, length, new byte[plain.length], tag);
    return new PackedBlock(tag.array(), found.getOrDefault(block, none)).pack(plain, length);
  }

  /** Searches the pages of this block and of the next ones. */
  private void findFrom(int first, int blockBytes, Search agent)
      throws IOException, InterruptedException {
    Map<Integer, long[]> wanted = new LinkedHashMap<>();
    byte[] plain = new byte[blockBytes];
    int most = Math.max(1, PageSearch.MAX_PAGES / Pages.count(blockBytes));
    for (int block = first;
        block >= 0 && wanted.size() < most;
        block = blocks.nextSetBit(block + 1)) {
      wanted.put(block, pages.fingerprints(plain, file.read(block, plain)));
    }
    LongBuffer all =
        LongBuffer.allocate(wanted.values().stream().mapToInt(some -> some.length).sum());
    wanted.values().forEach(all::put);
    LongBuffer places = LongBuffer.wrap(placesOf(all.array(), agent));
    found.clear();
    wanted.forEach(
        (block, some) -> {
          places.get(some);
          found.put(block, some);
        });
  }

  /** Without an answer in time, all pages are sent. */
  private static long[] placesOf(long[] fingerprints, Search agent) throws InterruptedException {
    try {
      return agent.find(fingerprints);
    } catch (IOException e) {
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("pages are not compared");
      long[] none = new long[fingerprints.length];
      Arrays.fill(none, PackedBlock.NONE);
      return none;
    }
  }

  @Override
  public void close() {
    cipher.close();
  }
}
