package io.sealift.agent.site;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the site's {@link CacheKey} from the key of a saved view, which no other region can get.
 * Agents that share a store also share its caches, so all of them take the first agent's key. Safe
 * for use by many threads.
 */
final class CacheKeyLoader {
  private static final Logger LOGGER = LoggerFactory.getLogger(CacheKeyLoader.class);

  private final Path directory;
  private final Kms kms;
  private final EncryptionContext context;
  private volatile Optional<CacheKey> cacheKey = Optional.empty();

  CacheKeyLoader(Path directory, Kms kms, EncryptionContext context) {
    this.directory = directory;
    this.kms = kms;
    this.context = context;
  }

  /** Returns the key. Empty while no saved key can be unwrapped. */
  Optional<CacheKey> get() {
    if (cacheKey.isEmpty()) {
      try {
        Optional<SavedViewFiles.StateKey> savedKey =
            SavedViewFiles.findExistingKey(directory, ring -> true, kms, context);
        if (savedKey.isPresent()) {
          try (DataKey key = kms.unwrap(savedKey.get().wrappedKey(), context)) {
            cacheKey = Optional.of(new CacheKey(key));
          }
        }
      } catch (KmsException | IOException e) {
        LOGGER.atDebug().setCause(e).log("the caches have no key");
      }
    }
    return cacheKey;
  }
}
