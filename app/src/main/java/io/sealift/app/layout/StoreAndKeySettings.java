package io.sealift.app.layout;

import io.sealift.agent.config.KeyRingConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.kms.vault.VaultKey;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.StoreLocation;
import io.sealift.agent.store.file.FileSystemCapabilityCheck;
import io.sealift.agent.store.s3.BucketConfig;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StoreId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigReader;
import io.sealift.runtime.config.ConfigValues;
import io.sealift.runtime.file.DataFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The valid {@code s3.*} and {@code keys.*} settings of a region. Immutable. */
public final class StoreAndKeySettings {
  public static final String URL = BucketConfig.URL.name();
  static final String CREDENTIALS = BucketConfig.CREDENTIALS.name();

  /**
   * The names of the S3 settings, which are removed when a region's store changes to a directory.
   */
  public static final List<String> BUCKET_SETTING_NAMES =
      BucketConfig.KEYS.stream().map(ConfigKey::name).toList();

  /** The declarations of all {@code s3.*} and {@code keys.*} settings. */
  public static final List<ConfigKey<?>> KEYS =
      Stream.concat(BucketConfig.KEYS.stream(), KeyRingConfig.KEYS.stream()).toList();

  private final ConfigValues values;

  /**
   * Parses the settings from a map of setting names to values.
   *
   * @throws ConfigException if a setting is unknown, invalid, or conflicts with another
   */
  public StoreAndKeySettings(Map<String, String> settings) throws ConfigException {
    Map<String, String> variables = new HashMap<>();
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      variables.put(key(setting.getKey()).variable(), setting.getValue());
    }
    values =
        ConfigReader.read(
            KEYS,
            KafkaSettings.CLIENT_KEYS,
            List.of(BucketConfig::problems, KeyRingConfig::problems),
            Optional.empty(),
            variables);
  }

  private static ConfigKey<?> key(String name) throws ConfigException {
    return KEYS.stream()
        .filter(key -> key.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new ConfigException(
                List.of(
                    name
                        + ": is not one of the s3.* and keys.* settings in"
                        + " docs/reference/configuration.md")));
  }

  /** Returns the absolute path of each file-valued setting, keyed by setting name. */
  public Map<String, Path> files() {
    Map<String, Path> files = new TreeMap<>();
    for (ConfigKey<?> key : KEYS) {
      if (values.find(key).orElse(null) instanceof Path path) {
        files.put(key.name(), path.toAbsolutePath());
      }
    }
    return files;
  }

  /** Returns the S3 bucket's settings; empty if the store is a directory. */
  public Optional<BucketSettings> bucket() {
    return BucketConfig.of(values);
  }

  /** Returns the settings for a key ring that is stored in {@code directory}. */
  public KeyRingSettings keys(Path directory) {
    return KeyRingConfig.of(directory, values);
  }

  public boolean hasVault() {
    return keys(Path.of("")).vault().isPresent();
  }

  /**
   * Tests access to the region's S3 bucket and Vault, if configured. Leaves no test data behind,
   * and fails instead of waiting if one is unreachable.
   *
   * @param agentCount how many agents will run
   * @throws IOException with one line for the user
   */
  public void check(RegionId region, int agentCount) throws IOException {
    KeyRingSettings keys = keys(Path.of(""));
    try {
      if (keys.vault().isPresent()) {
        VaultKey.check(keys.vault().get());
      }
      if (bucket().isEmpty()) {
        return;
      }
      try (StoreLocation location = RegionAgentSettings.storeLocation(Path.of(""), bucket())) {
        location.check(AgentId.of(region, 1));
        StoreIdentityFile.requireEmptyOrOf(location, region);
        Optional<String> reason =
            KeyRingLocator.sharingProblem(
                location.sharedFiles().isPresent(), keys.vault().isPresent());
        if (agentCount > 1 && reason.isPresent()) {
          throw new IOException(
              "region %s can have only one agent: %s".formatted(region, reason.get()));
        }
      }
    } catch (StoreException | KmsException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Checks that this Sealift version supports the store's data format. Ignores other store errors,
   * which the agent will report.
   */
  public static void requireCurrentFormat(Path store) throws IOException {
    try (StoreLocation location = RegionAgentSettings.storeLocation(store, Optional.empty())) {
      StoreIdentityFile.requireCurrentFormat(location);
    } catch (StoreException e) {
      DataFormat.rethrowFormatException(e);
    }
  }

  /**
   * Checks that changed bucket settings still point to the region's existing store.
   *
   * @throws IOException if the new location does not contain the store of the old one
   */
  public void requireStoreOf(StoreAndKeySettings old, Path oldDirectory, Path directory)
      throws IOException {
    if (bucket().equals(old.bucket())) {
      return;
    }
    Optional<StoreId> expectedStoreId;
    String oldLocation;
    try (StoreLocation before = RegionAgentSettings.storeLocation(oldDirectory, old.bucket())) {
      // Ignore an old store that never belonged to a cluster, because it has no images to lose.
      expectedStoreId =
          before
              .identity()
              .filter(store -> store.clusterId().isPresent())
              .map(StoreIdentity::storeId);
      oldLocation = before.toString();
    } catch (StoreException e) {
      // The old store is unreadable, perhaps gone for good, so the ids cannot be compared. That is
      // safe, because the agent itself refuses a store that is not its region's.
      return;
    }
    try (StoreLocation after = RegionAgentSettings.storeLocation(directory, bucket())) {
      if (expectedStoreId.isPresent()
          && !expectedStoreId.equals(after.identity().map(StoreIdentity::storeId))) {
        throw new IOException(
            "the region's store is in %s, not in %s: move it first, as docs/guides/s3.md describes"
                .formatted(oldLocation, after));
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Tests the store's directory as the agent does at its start. Does nothing for a bucket.
   *
   * @throws IOException if its file system lacks a feature, such as locks
   */
  public void checkDirectory(Path store, AgentId agent) throws IOException {
    try {
      if (bucket().isEmpty()) {
        FileSystemCapabilityCheck.require(store, agent);
      }
    } catch (StoreException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
