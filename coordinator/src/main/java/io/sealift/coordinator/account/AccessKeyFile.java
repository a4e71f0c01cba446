package io.sealift.coordinator.account;

import io.sealift.coordinator.state.Account;
import io.sealift.model.IdSource;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads and writes the file with the first administrator's access key. The file has mode 0600, and
 * lines such as {@code SEALIFT_ACCESS_KEY_ID=…}. A missing file is created with a random key.
 */
public final class AccessKeyFile {
  public static final String ID_VARIABLE = "SEALIFT_ACCESS_KEY_ID";

  public static final String SECRET_VARIABLE = "SEALIFT_ACCESS_KEY_SECRET";

  private static final Pattern VALUE_PATTERN = Pattern.compile("[A-Za-z0-9+/=._-]{8,128}");

  private static final String ADVICE = "correct the file, or delete it to get a new access key";

  private AccessKeyFile() {}

  /**
   * Reads the file's access key, or creates the file with a random key.
   *
   * @throws IOException if the file is malformed, or open to other users
   */
  public static AccessKey openOrCreate(Path file, IdSource ids) throws IOException {
    String text =
        CoordinatorDataDirectory.readOrCreate(
            file, () -> format(AccessKey.random(ids, Account.FIRST_ADMINISTRATOR.value())));
    Map<String, String> values = new LinkedHashMap<>();
    for (String line : text.lines().map(String::strip).toList()) {
      int equalsIndex = line.indexOf('=');
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String name = equalsIndex < 1 ? "" : line.substring(0, equalsIndex);
      if (!(name.equals(ID_VARIABLE) || name.equals(SECRET_VARIABLE))
          || values.put(name, line.substring(equalsIndex + 1)) != null) {
        throw new IOException(
            "cannot use %s: its lines must be %s=… and %s=…, once each; %s"
                .formatted(file, ID_VARIABLE, SECRET_VARIABLE, ADVICE));
      }
    }
    return new AccessKey(
        requireValue(file, values, ID_VARIABLE), requireValue(file, values, SECRET_VARIABLE));
  }

  public static String format(AccessKey key) {
    return "%s=%s%n%s=%s%n".formatted(ID_VARIABLE, key.id(), SECRET_VARIABLE, key.secret());
  }

  private static String requireValue(Path file, Map<String, String> values, String name)
      throws IOException {
    String value = values.getOrDefault(name, "");
    if (!VALUE_PATTERN.matcher(value).matches()) {
      throw new IOException(
          "cannot use %s: %s must have 8 to 128 letters, digits or + / = . _ -; %s"
              .formatted(file, name, ADVICE));
    }
    return value;
  }
}
