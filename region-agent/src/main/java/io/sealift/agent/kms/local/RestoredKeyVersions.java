package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The content of {@code restored.json}, which lists the key versions that were restored from a
 * backup. They may have been exposed, so agents rotate these keys. The restore command cannot do
 * so, because only a running agent knows which version numbers are unused.
 *
 * @param versions the newest restored version of each key, by the key's id
 */
record RestoredKeyVersions(Map<String, Integer> versions) {
  private static final String FILE_NAME = "restored.json";

  RestoredKeyVersions {
    versions = Map.copyOf(versions);
  }

  static void write(KeyRingStorage storage, KeyRing ring) throws IOException, KmsException {
    Map<String, Integer> versions =
        ring.keys().stream()
            .map(KeyRing.Entry::key)
            .collect(Collectors.toMap(key -> key.keyId().value(), LocalKey::version));
    storage.write(
        FILE_NAME, storage.read(FILE_NAME), StrictJson.bytes(new RestoredKeyVersions(versions)));
  }

  /**
   * Reads {@code restored.json}. A missing or damaged file counts as empty, because it must not
   * keep the site from using its keys.
   */
  static RestoredKeyVersions read(KeyRingStorage storage) throws KmsException {
    try {
      Optional<ConditionalFileStorage.Content> file = storage.readCached(FILE_NAME);
      return file.isEmpty()
          ? new RestoredKeyVersions(Map.of())
          : ForwardCompatibleJson.read(file.get().bytes(), RestoredKeyVersions.class);
    } catch (IOException e) {
      return new RestoredKeyVersions(Map.of());
    }
  }

  boolean needsNewVersion(LocalKey key) {
    return key.canRotate() && key.version() <= versions.getOrDefault(key.keyId().value(), 0);
  }
}
