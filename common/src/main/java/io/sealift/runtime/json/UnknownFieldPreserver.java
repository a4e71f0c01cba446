package io.sealift.runtime.json;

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
  public static byte[] merge(byte[] previousJson, Record value) throws IOException {
    JsonNode previousKnownFields =
        StrictJson.mapper().valueToTree(ForwardCompatibleJson.read(previousJson, value.getClass()));
    ObjectNode updated = StrictJson.mapper().valueToTree(value);
    for (Map.Entry<String, JsonNode> field :
        StrictJson.mapper().readTree(previousJson).properties()) {
      if (previousKnownFields.path(field.getKey()).equals(updated.path(field.getKey()))) {
        updated.set(field.getKey(), field.getValue());
      }
    }
    return StrictJson.bytes(updated);
  }
}
