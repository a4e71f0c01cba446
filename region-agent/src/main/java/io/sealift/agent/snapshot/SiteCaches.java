package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.store.TransferCache;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A site's transfer cache, and the key of its cached fingerprints.
 *
 * @param key is empty until the agent has saved its first view; nothing is cached until then
 */
public record SiteCaches(TransferCache cache, Supplier<Optional<CacheKey>> key) {}
