package io.sealift.app.layout;

import io.sealift.agent.store.s3.BucketConfig;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.privilege.EffectiveUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * New {@code s3.*} and {@code keys.*} settings of a region, before they are saved. If a command
 * configures a bucket, its AWS environment variables are saved too, because services and later
 * commands run without them.
 *
 * @param settings the saved settings with the changes applied
 * @param credentials the content of a new credentials file
 * @param variables the names of the environment variables to be saved
 */
public record StoreSettingsChange(
    Map<String, String> settings, Optional<String> credentials, List<String> variables) {
  /** The name of the file for {@link #credentials}. */
  public static final String CREDENTIALS_FILE = "s3-credentials";

  private static final String ACCESS_KEY_VARIABLE = "AWS_ACCESS_KEY_ID";
  private static final String SECRET_KEY_VARIABLE = "AWS_SECRET_ACCESS_KEY";

  /**
   * Checks new settings before they are saved. New credentials are in a temporary file, which is
   * deleted after the call.
   */
  @FunctionalInterface
  public interface SettingsCheck<T, E extends Exception> {
    T run(StoreAndKeySettings settings) throws IOException, E;
  }

  /**
   * Merges the settings in this order of precedence: {@code overrides}, the environment, {@code
   * saved}. Ignores temporary AWS credentials.
   *
   * @param saved the saved settings, with the given ones already applied
   * @throws ConfigException if the merged settings are invalid, or {@code s3.*} lacks a bucket
   */
  public static StoreSettingsChange of(
      Map<String, String> saved,
      Map<String, String> overrides,
      Map<String, String> environment,
      Path credentialsFile)
      throws ConfigException {
    Map<String, String> merged = new TreeMap<>(saved);

    List<String> usedVariables = new ArrayList<>();
    Predicate<String> isSet =
        name ->
            overrides.containsKey(StoreAndKeySettings.URL)
                && !environment.getOrDefault(name, "").isBlank();
    Map.of(
            BucketConfig.ENDPOINT.name(),
            List.of("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"),
            BucketConfig.REGION.name(),
            List.of("AWS_REGION", "AWS_DEFAULT_REGION"))
        .forEach((setting, names) ->
            names.stream()
                .filter(name -> isSet.test(name) && !overrides.containsKey(setting))
                .findFirst()
                .ifPresent(name -> {
                  merged.put(setting, environment.getOrDefault(name, ""));
                  usedVariables.add(name);
                }));
    Optional<String> credentials = Optional.empty();
    if (isSet.test(ACCESS_KEY_VARIABLE)
        && isSet.test(SECRET_KEY_VARIABLE)
        && !isSet.test("AWS_SESSION_TOKEN")
        && !overrides.containsKey(StoreAndKeySettings.CREDENTIALS)) {
      credentials =
          Optional.of(
              "[default]%naws_access_key_id = %s%naws_secret_access_key = %s%n"
                  .formatted(
                      environment.get(ACCESS_KEY_VARIABLE), environment.get(SECRET_KEY_VARIABLE)));
      merged.put(StoreAndKeySettings.CREDENTIALS, credentialsFile.toString());
      usedVariables.addAll(List.of(ACCESS_KEY_VARIABLE, SECRET_KEY_VARIABLE));
    }
    if (!merged.containsKey(StoreAndKeySettings.URL)
        && overrides.keySet().stream().anyMatch(name -> name.startsWith("s3."))) {

      throw new ConfigException(List.of("the s3.* settings need a bucket: name it with --store"));
    }
    new StoreAndKeySettings(merged)
        .files()
        .forEach((name, path) -> merged.put(name, path.toString()));
    return new StoreSettingsChange(merged, credentials, usedVariables.stream().sorted().toList());
  }

  /**
   * Whether a bucket is configured without credentials, so that the AWS SDK must use its default
   * credentials lookup.
   */
  public boolean lacksCredentials() {
    return settings.containsKey(StoreAndKeySettings.URL)
        && !settings.containsKey(StoreAndKeySettings.CREDENTIALS);
  }

  /**
   * Runs a check on the unsaved settings. During the check, new S3 credentials are kept in a
   * private temporary file.
   *
   * @throws ConfigException if the new settings are invalid
   * @throws E if the check rejects the settings
   */
  public <T, E extends Exception> T runCheck(SettingsCheck<T, E> check)
      throws IOException, ConfigException, E {
    if (credentials.isEmpty()) {
      return check.run(new StoreAndKeySettings(settings));
    }
    // Use /tmp while acting as the service user, who cannot write root's temporary directory.
    Path file =
        EffectiveUser.isSwitched()
            ? Files.createTempFile(Path.of("/tmp"), "sealift-", "")
            : Files.createTempFile("sealift-", "");
    try {
      Map<String, String> merged = new HashMap<>(settings);
      merged.put(
          StoreAndKeySettings.CREDENTIALS, Files.writeString(file, credentials.get()).toString());
      return check.run(new StoreAndKeySettings(merged));
    } finally {
      Files.delete(file);
    }
  }

  /**
   * Returns a message that tells the user which AWS environment variables were copied into files in
   * {@code directory}. Empty if none were.
   */
  public Optional<String> notice(Path directory) {
    if (variables.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Saved %s in private files in %s.".formatted(String.join(", ", variables), directory));
  }

  /** Returns a description that omits the credentials. */
  @Override
  public String toString() {
    return settings.toString();
  }
}
