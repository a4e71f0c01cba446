package io.sealift.delta;

import io.sealift.copy.FailureException;
import io.sealift.copy.StopSignal;
import io.sealift.disk.BlockHashes;
import io.sealift.disk.Blocks;
import io.sealift.disk.CheckedBlock;
import io.sealift.disk.SegmentWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets all blocks of one segment in the cheapest way, for a copy, an import or an export.
 *
 * <ol>
 *   <li>Blocks that the older version has at the same place are read there.
 *   <li>Over a fast link, the others arrive unchanged.
 *   <li>Over a slow link, pages are searched in the older version, and the rest arrives compressed.
 * </ol>
 *
 * <p>Each block is checked against its hash before it is written. If a block of the older version
 * or one from pages does not match, it is fetched unchanged. If that does not match, the transfer
 * fails with {@code DIGEST_MISMATCH}.
 *
 * <p>Several threads may {@link #receive} different blocks at once, each from its own source. They
 * use the buffer, the older version and the writer one after the other.
 */
public final class SegmentReceiver {
  private static final Logger LOGGER = LoggerFactory.getLogger(SegmentReceiver.class);

  /** A busy processor can delay one block, so a link is slow only if two measurements say so. */
  private static final int MEASUREMENTS = 2;

  private final BlockHashes hashes;
  private final Pages pages;
  private final Blocks blocks;
  private final OlderVersion older;
  private final SegmentWriter writer;
  private final CheckedBlock buffer;
  private final StopSignal stop;
  private final BitSet written = new BitSet();
  private volatile boolean isCompressed;

  /**
   * Prepares to receive the blocks with these hashes.
   *
   * @param pages the fingerprints that the sender uses
   * @param buffer the caller must wipe it afterwards
   */
  public SegmentReceiver(
      BlockHashes hashes,
      Pages pages,
      OlderVersion older,
      SegmentWriter writer,
      CheckedBlock buffer,
      StopSignal stop) {
    this.hashes = hashes;
    this.pages = pages;
    this.blocks = hashes.blocks();
    this.older = older;
    this.writer = writer;
    this.buffer = buffer;
    this.stop = stop;
  }

  /**
   * Takes the equal blocks of the older version, and chooses the way for the others.
   *
   * @param way as far as it is known. If it is not, the first blocks measure the link
   */
  public void begin(SegmentSource source, LinkSpeed link, LinkSpeed.Way way)
      throws FailureException {
    for (int block : older.candidates(hashes).numbers()) {
      stop.check();
      // Equal hashes in the tables are not enough. Other regions have the older version's data key,
      // and may be able to write to its bucket.
      if (buffer.tryLoad(hashes, block, into -> older.readFrame(blocks.segment(), block, into))) {
        write();
      }
    }
    boolean isSlow = way != LinkSpeed.Way.UNCHANGED;
    int measurements = way == LinkSpeed.Way.UNKNOWN ? MEASUREMENTS : 0;
    for (int i = 0; i < measurements && isSlow; i++) {
      isSlow = measure(source).map(link::measured).orElse(true);
    }
    isCompressed = isSlow;
  }

  /**
   * Fetches blocks until about the size of one has crossed the link, because a short frame that
   * arrives at once says nothing. Stops earlier if the time has already been too long for a whole
   * block. Empty if the segment has too little left.
   */
  private Optional<LinkSpeed.Sample> measure(SegmentSource source) throws FailureException {
    long blockBytes = blocks.geometry().blockSizeBytes();
    LinkSpeed.Sample sample = LinkSpeed.Sample.NONE;
    for (long bytes = blockBytes; !missing().isEmpty(); bytes *= 2) {
      sample = sample.plus(source.fetch(missing().first(bytes), this::accept));
      if (sample.bytes() >= blockBytes * 3 / 4
          || new LinkSpeed.Sample(blockBytes, sample.nanos()).isSlow()) {
        return Optional.of(sample);
      }
    }
    return Optional.empty();
  }

  /** The blocks that are not written yet. */
  public synchronized Blocks missing() {
    return blocks.without(written);
  }

  /** Whether the next blocks arrive compressed. They are then in memory, so parts must be small. */
  public boolean isCompressed() {
    return isCompressed;
  }

  /**
   * Gets and writes some missing blocks, which no other thread gets. All parts together wait for
   * two round trips, and only one of them is in memory at a time.
   */
  public void receive(List<Blocks> parts, SegmentSource source) throws FailureException {
    if (isCompressed && !receiveCompressed(parts, source)) {
      isCompressed = false;
    }
    for (Blocks part : parts) {
      Blocks left = part.and(missing().toBitSet());
      if (!left.isEmpty()) {
        source.fetch(left, this::accept);
      }
    }
  }

  /** Returns false if the source does not answer in this way. Reads all answers in any case. */
  private boolean receiveCompressed(List<Blocks> all, SegmentSource source)
      throws FailureException {
    List<Part> parts = all.stream().map(Part::new).toList();
    try {
      if (hasOlder() && !search(parts, source)) {
        return false;
      }
      for (Part part : parts) {
        part.askForPages(source);
      }
      boolean isAnswered = true;
      for (Part part : parts) {
        isAnswered &= part.receivePages();
      }
      return isAnswered;
    } finally {
      parts.forEach(Part::wipe);
    }
  }

  private synchronized boolean hasOlder() {
    return older.isPresent();
  }

  /**
   * Finds out which pages the older version has. Reads all answers first, because a search may take
   * longer than the sender can wait in a write. Of several parts, the pages are read again later,
   * to save memory.
   */
  private boolean search(List<Part> parts, SegmentSource source) throws FailureException {
    for (Part part : parts) {
      part.answer = source.ask(part.request(new BitSet()));
    }
    boolean isAnswered = true;
    for (Part part : parts) {
      part.fingerprints = part.answer.read().flatMap(part.request(new BitSet())::fingerprints);
      isAnswered &= part.fingerprints.isPresent();
    }
    for (int i = 0; i < parts.size() && isAnswered; i++) {
      parts.get(i).absent.andNot(parts.get(i).find());
      if (parts.size() > 1) {
        parts.get(i).wipe();
      }
    }
    return isAnswered;
  }

  /** Some blocks that are put together from pages. */
  private final class Part {
    private final Blocks blocks;
    private final BitSet absent = new BitSet();
    private Optional<long[]> fingerprints = Optional.empty();
    private SegmentSource.Answer answer = Optional::empty;
    private byte[] bytes = {};

    Part(Blocks blocks) {
      this.blocks = blocks;
      absent.set(0, Pages.count(blocks.bytes()));
    }

    PartRequest request(BitSet wanted) {
      return new PartRequest(blocks, wanted);
    }

    /** Reads the pages that the older version has, and returns which ones those are. */
    BitSet find() throws FailureException {
      bytes = new byte[Math.toIntExact(blocks.bytes())];
      return fingerprints.isEmpty() ? new BitSet() : findPages(fingerprints.get(), bytes);
    }

    void askForPages(SegmentSource source) throws FailureException {
      if (!absent.isEmpty()) {
        answer = source.ask(request(absent));
      }
    }

    boolean receivePages() throws FailureException {
      if (bytes.length == 0) {
        var unused = find();
      }
      boolean isComplete =
          absent.isEmpty()
              || answer.read().filter(sent -> request(absent).unpack(sent, bytes)).isPresent();
      if (isComplete) {
        writeProven(blocks, bytes);
      }
      wipe();
      return isComplete;
    }

    void wipe() {
      Arrays.fill(bytes, (byte) 0);
      bytes = new byte[0];
    }
  }

  /** Returns the pages that need not be sent: those of the older version, and zeros. */
  private synchronized BitSet findPages(long[] fingerprints, byte[] into) throws FailureException {
    BitSet found = older.findPages(pages, fingerprints, into, stop);
    for (int page = 0; page < fingerprints.length; page++) {
      if (fingerprints[page] == Pages.ZERO) {
        found.set(page);
      }
    }
    return found;
  }

  private synchronized void writeProven(Blocks part, byte[] all) throws FailureException {
    ByteBuffer next = ByteBuffer.wrap(all);
    for (int block : part.numbers()) {
      CheckedBlock.Frame assembled =
          into -> {
            next.get(into, 0, part.length(block));
            return part.length(block);
          };
      if (buffer.tryLoad(hashes, block, assembled)) {
        write();
      } else {
        LOGGER
            .atInfo()
            .addKeyValue("blockIndex", block)
            .log("a block does not match its hash, fetching it unchanged");
      }
    }
  }

  private synchronized void accept(int block, CheckedBlock.Frame frame) throws FailureException {
    buffer.load(hashes, block, frame);
    write();
  }

  private synchronized void write() throws FailureException {
    writer.write(buffer);
    written.set(buffer.number());
  }
}
