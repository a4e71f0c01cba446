package io.sealift.agent.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.model.ClusterId;
import io.sealift.model.FailureCode;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.json.UnknownFieldPreserver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code store.json} of a store. It contains the store's format, id, region and cluster.
 * So a store can be distinguished from an empty directory or bucket.
 */
public final class StoreIdentityFile {
  private static final int MAX_BYTES = 4096;

  private static final Pattern MANIFEST_START =
      Pattern.compile("\\{\"manifest\":\\{\"format\":\"sealift-manifest\",\"version\":(\\d{1,3}),");

  private final StoreLocation location;
  private final Content content;
  private final byte[] file;

  private record Content(
      int format, RegionId region, StoreId storeId, Optional<ClusterId> clusterId) {}

  private StoreIdentityFile(StoreLocation location, Content content, byte[] file) {
    this.location = location;
    this.content = content;
    this.file = file;
  }

  /**
   * Reads {@code store.json}, or creates it with a new store id if it does not exist.
   *
   * @throws StoreException if the location cannot be used, or belongs to another region
   */
  public static StoreIdentityFile open(StoreLocation location, RegionId region, IdSource ids)
      throws StoreException {
    if (read(location).isEmpty()) {
      location.createIdentityFile(
          StrictJson.bytes(
              new Content(
                  DataFormat.CURRENT,
                  region,
                  new StoreId(StoreId.PREFIX + ids.next()),
                  Optional.empty())));
    }
    StoreIdentityFile identityFile =
        read(location)
            .orElseThrow(() ->
                new StoreException(
                    FailureCode.STORE_UNAVAILABLE,
                    "%s lost its new store.json".formatted(location)));
    identityFile.requireRegion(region);
    return identityFile;
  }

  /**
   * Checks that the location does not hold another region's store. Writes nothing.
   *
   * @throws StoreException with {@code STORE_FAILED} if {@code store.json} names another region, or
   *     is damaged
   */
  public static void requireEmptyOrOf(StoreLocation location, RegionId region)
      throws StoreException {
    Optional<StoreIdentityFile> identityFile = read(location);
    if (identityFile.isPresent()) {
      identityFile.get().requireRegion(region);
    }
  }

  private void requireRegion(RegionId region) throws StoreException {
    if (!content.region().equals(region)) {
      throw new StoreException(
          FailureCode.STORE_FAILED,
          "cannot use %s as region %s's store: it is region %s's store"
              .formatted(location, region, content.region()));
    }
  }

  static Optional<StoreIdentity> find(StoreLocation location) throws StoreException {
    return read(location).map(StoreIdentityFile::identity);
  }

  /**
   * Checks that the store has the current data format, and writes nothing. If {@code store.json} is
   * missing, the format is read from a manifest. Otherwise an old store would be relabelled as
   * current, and its snapshots would look damaged.
   *
   * @throws StoreException with {@code STORE_FAILED} if this release cannot use the store's format
   */
  public static void requireCurrentFormat(StoreLocation location) throws StoreException {
    if (read(location).isPresent()) {
      return;
    }
    for (String manifest : location.manifestNames()) {
      byte[] prefix = location.read(manifest, MAX_BYTES).orElse(new byte[0]);
      Matcher version = MANIFEST_START.matcher(new String(prefix, StandardCharsets.UTF_8));
      if (version.lookingAt()) {
        requireFormat(location, Integer.parseInt(version.group(1)));
        return;
      }
    }
  }

  private static void requireFormat(StoreLocation location, int format) throws StoreException {
    try {
      DataFormat.require("the store " + location, format);
    } catch (DataFormat.OtherFormatException e) {
      throw new StoreException(FailureCode.STORE_FAILED, String.valueOf(e.getMessage()), e);
    }
  }

  private static Optional<StoreIdentityFile> read(StoreLocation location) throws StoreException {
    Optional<byte[]> file = location.read(StoreLayout.IDENTITY_FILE, MAX_BYTES);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      JsonNode format = StrictJson.mapper().readTree(file.get()).path("format");
      // A missing format number passes this check. The parser below then reports store.json
      // as damaged.
      DataFormat.require(
          "the store " + location,
          format.isInt() ? format.intValue() : DataFormat.CURRENT,
          file.get());
      return Optional.of(
          new StoreIdentityFile(
              location, ForwardCompatibleJson.read(file.get(), Content.class), file.get()));
    } catch (DataFormat.OtherFormatException e) {
      throw new StoreException(FailureCode.STORE_FAILED, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new StoreException(
          FailureCode.STORE_FAILED,
          "cannot use the region's store: its store.json is damaged; delete that file, accept the"
              + " store and rebuild the region",
          e);
    }
  }

  public StoreIdentity identity() {
    return new StoreIdentity(content.storeId(), content.clusterId());
  }

  /**
   * Records the cluster that has accepted the store.
   *
   * @throws StoreException with {@code NO_SPACE} if the store is full, or {@code STORE_UNAVAILABLE}
   *     if it is read-only or has an outage
   */
  public void recordCluster(StoreIdentity accepted) throws StoreException {
    if (!accepted.equals(identity())) {
      Content updatedContent =
          new Content(content.format(), content.region(), accepted.storeId(), accepted.clusterId());
      try {
        location.replaceIdentityFile(UnknownFieldPreserver.merge(file, updatedContent));
      } catch (IOException e) {
        throw StoreException.of("write store.json", e);
      }
    }
  }
}
