package io.sealift.agent.store.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.ClusterId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.IdSource;
import io.sealift.copy.RegionId;
import io.sealift.copy.StoreId;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.protocol.StoreIdentity;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code store.json} in a store's directory. It contains the store's id, its region and
 * its cluster. So a store can be distinguished from an empty directory where no store is mounted.
 */
public final class StoreMarker {
  private static final Logger LOGGER = LoggerFactory.getLogger(StoreMarker.class);
  private static final String NAME = "store.json";
  private static final int MAX_BYTES = 4096;
  private final Path file;
  private final Content content;

  private record Content(RegionId region, StoreId storeId, Optional<ClusterId> clusterId) {}

  private StoreMarker(Path file, Content content) {
    this.file = file;
    this.content = content;
  }

  /**
   * Reads the marker, or creates one with a new id if there is none.
   *
   * @throws StoreException if the directory cannot be used, or belongs to another region
   */
  public static StoreMarker open(Path root, RegionId region, IdSource ids) throws StoreException {
    Path file = root.resolve(NAME);
    Content content;
    try {
      Directories.create(root);
      if (!Files.exists(file)) {
        StoreId fresh = new StoreId(StoreId.PREFIX + ids.next());
        boolean unused =
            AtomicFile.create(file, json(new Content(region, fresh, Optional.empty())));
      }
      content = read(file);
    } catch (IOException e) {
      throw StoreException.of("use %s as region %s's store".formatted(root, region), e);
    }
    if (!content.region().equals(region)) {
      throw new StoreException(
          FailureCode.STORE_FAILED,
          "cannot use %s as region %s's store: it is region %s's store"
              .formatted(root, region, content.region()));
    }
    return new StoreMarker(file, content);
  }

  /** Returns the id of the store that is in the directory now. */
  public static Optional<StoreId> find(Path root) throws IOException {
    Path file = root.resolve(NAME);
    return Files.exists(file) ? Optional.of(read(file).storeId()) : Optional.empty();
  }

  /**
   * Returns the cluster of the store in this directory. Empty if there is no accepted store.
   *
   * @throws IOException if the marker is damaged
   */
  public static Optional<ClusterId> cluster(Path root) throws IOException {
    Path file = root.resolve(NAME);
    return Files.exists(file) ? read(file).clusterId() : Optional.empty();
  }

  private static Content read(Path file) throws IOException {
    if (Files.size(file) <= MAX_BYTES) {
      try {
        return StrictJson.mapper().readValue(Files.readAllBytes(file), Content.class);
      } catch (JsonProcessingException e) {
        LOGGER.atWarn().addKeyValue("file", file).setCause(e).log("the store's marker is damaged");
      }
    }
    throw new IOException(
        "its store.json is damaged; delete that file, accept the store and rebuild the region");
  }

  private static byte[] json(Content content) throws JsonProcessingException {
    return StrictJson.mapper().writeValueAsBytes(content);
  }

  public StoreIdentity identity() {
    return new StoreIdentity(content.storeId(), content.clusterId());
  }

  public void keep(StoreIdentity accepted) throws StoreException {
    if (accepted.equals(identity())) {
      return;
    }
    try {
      // Several agents may do this at once, so each needs another temporary file.
      Path fresh = file.resolveSibling("store-" + UUID.randomUUID() + ".tmp");
      boolean unused =
          AtomicFile.create(
              fresh, json(new Content(content.region(), accepted.storeId(), accepted.clusterId())));
      Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      Directories.sync(file.resolveSibling(""));
    } catch (IOException e) {
      throw StoreException.of("mark the region's store", e);
    }
  }
}
