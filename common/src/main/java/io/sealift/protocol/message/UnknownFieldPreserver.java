package io.sealift.protocol.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;

/**
 * Preserves the JSON fields that a newer Sealift release has added to a file, when this release
 * rewrites the file.
 */
public final class UnknownFieldPreserver {
  private UnknownFieldPreserver() {}

  /**
   * Returns the JSON of the value, with the unknown fields of the older text. If a field's value
   * changes, the unknown fields inside it are dropped, because they describe the older value.
   *
   * @throws IOException if the older text is malformed, or needs a newer release
   */
  public static byte[] keep(byte[] older, Record value) throws IOException {
    JsonNode known =
        StrictJson.mapper().valueToTree(ForwardCompatibleJson.read(older, value.getClass()));
    ObjectNode changed = StrictJson.mapper().valueToTree(value);
    for (Map.Entry<String, JsonNode> field : StrictJson.mapper().readTree(older).properties()) {
      if (known.path(field.getKey()).equals(changed.path(field.getKey()))) {
        changed.set(field.getKey(), field.getValue());
      }
    }
    return StrictJson.bytes(changed);
  }
}
