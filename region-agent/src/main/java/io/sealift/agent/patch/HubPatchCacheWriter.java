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
    PatchWriter open(PatchTable head) throws IOException, FailureException;
  }

  private record Draft(PatchTable head, PatchWriter file) {}

  private final Optional<WriterFactory> opener;
  private Optional<Draft> draft = Optional.empty();

  /**
   * Prepares to cache a received patch for other regions.
   *
   * @param opener creates the cache file; empty if this region is not a hub, so that nothing is
   *     cached
   */
  public HubPatchCacheWriter(Optional<WriterFactory> opener) {
    this.opener = opener;
  }

  /**
   * Creates the cache file for the incoming patch that {@code head} describes. Call it at most
   * once.
   */
  public synchronized void begin(PatchTable head) {
    try {
      if (opener.isPresent()) {
        draft = Optional.of(new Draft(head, opener.get().open(head)));
      }
    } catch (IOException | FailureException e) {
      log(e);
    }
  }

  /** Adds a patch window after its blocks have matched their hashes. */
  public synchronized void add(PatchTable.WindowLocation place, PatchWindow unit) {
    try {
      if (draft.isPresent() && draft.get().head().has(place)) {
        draft.get().file().write(place, unit);
      }
    } catch (IOException e) {
      log(e);
      close();
    }
  }

  /** Makes the patch available to sites, if it has all its windows. */
  public synchronized void complete() {
    try {
      if (draft.isPresent()) {
        draft.get().file().complete(draft.get().head());
      }
    } catch (IOException e) {
      log(e);
    }
  }

  private static void log(Exception cause) {
    LOGGER
        .atInfo()
        .addKeyValue("reason", cause.getMessage())
        .log("the patch is not kept for other sites");
  }

  @Override
  public synchronized void close() {
    try {
      if (draft.isPresent()) {
        draft.get().file().close();
      }
    } catch (IOException e) {
      log(e);
    }
    draft = Optional.empty();
  }
}
