package io.sealift.coordinator.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sealift.protocol.api.RefusedException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a query or a form. They are decoded only once, so the signature check and the
 * endpoint see the same values.
 */
public record QueryString(List<Map.Entry<String, String>> pairs) {
  private static final int MAX_PARAMETERS = 500;

  public QueryString {
    pairs = List.copyOf(pairs);
    if (pairs.size() > MAX_PARAMETERS) {
      throw RefusedException.invalid("query", "has more than 500 parameters");
    }
  }

  /**
   * Decodes a query string or a form body.
   *
   * @throws RefusedException with {@code INVALID} for a wrong encoding, or more than 500 parameters
   */
  public static QueryString parse(@Nullable String raw) {
    List<Map.Entry<String, String>> pairs = new ArrayList<>();
    for (String pair : raw == null ? new String[0] : raw.split("&", -1)) {
      if (!pair.isEmpty()) {
        int separator = pair.indexOf('=');
        String name = separator < 0 ? pair : pair.substring(0, separator);
        pairs.add(
            Map.entry(decode(name), separator < 0 ? "" : decode(pair.substring(separator + 1))));
      }
    }
    return new QueryString(pairs);
  }

  private static String decode(String text) {
    try {
      String decoded = URLDecoder.decode(text, UTF_8);
      if (decoded.indexOf('\uFFFD') >= 0) {
        throw RefusedException.invalid("query", "is not UTF-8");
      }
      return decoded;
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid("query", "is not percent-encoded");
    }
  }

  /** Returns the parameters by name. Refuses unknown and repeated ones. */
  Map<String, String> toMapAllowing(Set<String> allowedNames) {
    Map<String, String> values = new HashMap<>();
    for (Map.Entry<String, String> pair : pairs) {
      if (!allowedNames.contains(pair.getKey())) {
        throw RefusedException.invalid(
            "query",
            allowedNames.isEmpty()
                ? "this request takes no parameters"
                : "parameters can only be "
                    + String.join(", ", allowedNames.stream().sorted().toList()));
      }
      if (values.put(pair.getKey(), pair.getValue()) != null) {
        throw RefusedException.invalid(pair.getKey(), "is given twice");
      }
    }
    return values;
  }
}
