package io.sealift.cli.argument;

import io.sealift.client.ApiClient;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The user's choice of the encryption key for a new image. All data is encrypted: with the region's
 * default key, with its service key, or with a key of the user.
 *
 * @param encrypt the {@code encrypt} field of the API request; false means the default key, and
 *     empty lets the coordinator choose
 */
public record EncryptionKeyChoice(Optional<Boolean> encrypt, Optional<String> keyId) {
  /** The user has named no key. */
  public static final EncryptionKeyChoice NONE =
      new EncryptionKeyChoice(Optional.empty(), Optional.empty());

  public static final String DEFAULT = "default";

  /** The name of the region's service key, and its alias for ECS clients. */
  private static final List<String> SERVICE_KEY_NAMES = List.of("service", "alias/acs/ecs");

  /**
   * Converts the key name that the user typed ({@code default}, {@code service}, or the name or id
   * of the user's own key) into the encryption fields of a request.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if there is no such key
   */
  public static EncryptionKeyChoice of(ApiClient client, String region, String key)
      throws IOException, InterruptedException, CommandFailure {
    boolean isUserKey = !key.equals(DEFAULT) && !SERVICE_KEY_NAMES.contains(key);
    return new EncryptionKeyChoice(
        Optional.of(!key.equals(DEFAULT)),
        isUserKey ? Optional.of(resolveKeyId(client, region, key)) : Optional.empty());
  }

  /**
   * Converts a key name from the command line to the value that the API expects: a user's key
   * becomes its id, while the default and the service key keep their names.
   *
   * @throws CommandFailure with {@code NOT_FOUND} if there is no such key
   */
  public static String resolveKeyId(ApiClient client, String region, String key)
      throws IOException, InterruptedException, CommandFailure {
    // Look up a key id in all regions: ids are unique in the cluster, and the coordinator itself
    // refuses a key of the wrong region.
    Optional<String> scope = key.startsWith("key-") ? Optional.empty() : Optional.of(region);
    return key.equals(DEFAULT) || SERVICE_KEY_NAMES.contains(key)
        ? key
        : new ResourceResolver(client).id(ResourceResolver.Kind.KEY, key, scope);
  }
}
