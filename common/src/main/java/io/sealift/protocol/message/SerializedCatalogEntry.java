package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * A snapshot's entry in the catalogue, as coordinators write and read it. Agents keep the text in
 * the snapshot's manifest, encrypted, and return it for a rebuild. They never interpret it.
 *
 * @param value at most {@link #MAX_CHARACTERS} characters
 */
public record SerializedCatalogEntry(@JsonValue String value) {
  /**
   * The maximum length of a catalogue entry. It is enough for 20 tags and 17 disks, with all values
   * at their maximum length.
   */
  public static final int MAX_CHARACTERS = 32_768;

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public SerializedCatalogEntry {
    if (value.length() > MAX_CHARACTERS) {
      throw new IllegalArgumentException(
          "catalogue entry must have at most %d characters".formatted(MAX_CHARACTERS));
    }
  }

  // Omits the text, because it contains users' image names and tags, which must not be logged.
  @Override
  public String toString() {
    return "SerializedCatalogEntry[%d characters]".formatted(value.length());
  }
}
