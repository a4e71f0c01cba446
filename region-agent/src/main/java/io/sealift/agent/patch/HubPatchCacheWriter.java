package io.sealift.agent.patch;

import io.sealift.agent.envelope.PatchTable;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.FailureException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the segment patch that a hub receives, encrypted under the hub's own key, so that the hub
 * can serve it to its sites without recomputing it. The patch is kept only if every window has
 * matched its hashes. Thread-safe.
 */
public final class HubPatchCacheWriter implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(HubPatchCacheWriter.class);

  /** Creates the writer of the cache file for the patch that a {@link PatchTable} describes. */
  @FunctionalInterface
  public interface WriterFactory {
    PatchWriter open(PatchTable table) throws IOException, FailureException;
  }

  private record Draft(PatchTable table, PatchWriter writer) {}

  private final Optional<WriterFactory> writerFactory;
  private Optional<Draft> draft = Optional.empty();

  /**
   * Prepares to cache a received patch for other regions.
   *
   * @param writerFactory creates the cache file; empty if this region is not a hub, so that nothing
   *     is cached
   */
  public HubPatchCacheWriter(Optional<WriterFactory> writerFactory) {
    this.writerFactory = writerFactory;
  }

  /**
   * Creates the cache file for the incoming patch that {@code table} describes. Call it at most
   * once.
   */
  public synchronized void begin(PatchTable table) {
    try {
      if (writerFactory.isPresent()) {
        draft = Optional.of(new Draft(table, writerFactory.get().open(table)));
      }
    } catch (IOException | FailureException e) {
      logFailure(e);
    }
  }

  /** Adds a patch window after its blocks have matched their hashes. */
  public synchronized void add(PatchTable.WindowLocation location, PatchWindow window) {
    try {
      if (draft.isPresent() && draft.get().table().contains(location)) {
        draft.get().writer().write(location, window);
      }
    } catch (IOException e) {
      logFailure(e);
      close();
    }
  }

  /** Makes the patch available to sites, if it has all its windows. */
  public synchronized void complete() {
    try {
      if (draft.isPresent()) {
        draft.get().writer().complete(draft.get().table());
      }
    } catch (IOException e) {
      logFailure(e);
    }
  }

  private static void logFailure(Exception cause) {
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("the patch is not kept for other sites");
  }

  @Override
  public synchronized void close() {
    try {
      if (draft.isPresent()) {
        draft.get().writer().close();
      }
    } catch (IOException e) {
      logFailure(e);
    }
    draft = Optional.empty();
  }
}
