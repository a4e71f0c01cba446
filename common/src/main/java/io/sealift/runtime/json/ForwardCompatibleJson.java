package io.sealift.runtime.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.sealift.model.release.NewerReleaseException;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ReleaseNumber;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads messages and files that another release of Sealift may have written.
 *
 * <p>If older readers must not ignore a new part, the writer adds {@code "needsRelease":"0.2.0"} to
 * the outermost object. That field, an unknown type, and an unknown constant without a default
 * cause a {@link NewerReleaseException}. Check signatures and checksums first, so that damage
 * cannot pass as a newer release.
 */
public final class ForwardCompatibleJson {
  /** The JSON field that names the oldest Sealift release that may use a message or a file. */
  public static final String NEEDS_RELEASE = "needsRelease";

  private ForwardCompatibleJson() {}

  /**
   * Reads one value, and ignores its unknown fields.
   *
   * @throws NewerReleaseException if the value needs a newer release, or has an unknown type or
   *     constant
   */
  public static <T> T read(byte[] json, Class<T> type) throws IOException {
    return type.cast(read(json, StrictJson.lenient(type)));
  }

  /**
   * Parses one value with the given Jackson reader. Reports a field, type or enum constant that the
   * reader rejects as unknown with a {@link NewerReleaseException}.
   */
  public static Object read(byte[] json, ObjectReader reader) throws IOException {
    requireRelease(json);
    try {
      @Nullable Object value = reader.readValue(json);
      if (value == null) {
        throw MismatchedInputException.from(null, reader.getValueType(), "the whole value is null");
      }
      return value;
    } catch (JsonMappingException e) {
      if (!isUnknownPart(e)) {
        throw e;
      }
      NewerReleaseException exception = new NewerReleaseException(Optional.empty());
      exception.initCause(e);
      throw exception;
    }
  }

  /**
   * Reads a value, and refuses unknown fields. Use it where ignoring a newer release's field would
   * do harm: the field could restrict a permission, or would be lost when the value is written
   * back.
   *
   * @throws NewerReleaseException if the value needs a newer release, or has an unknown field, type
   *     or constant
   */
  public static <T> T readStrict(byte[] json, Class<T> type) throws IOException {
    return type.cast(read(json, StrictJson.mapper().readerFor(type)));
  }

  /**
   * Checks the field {@link #NEEDS_RELEASE} of a JSON object.
   *
   * @throws NewerReleaseException if it names a newer release than this program, or no valid one
   */
  public static void requireRelease(byte[] json) throws IOException {
    // Skip parsing unless the field's name occurs in the JSON. The field is rare, and a substring
    // search is much cheaper than parsing twice.
    if (!new String(json, StandardCharsets.ISO_8859_1).contains(NEEDS_RELEASE)) {
      return;
    }
    try (JsonParser parser = StrictJson.mapper().createParser(json)) {
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        parser.nextToken();
        if (NEEDS_RELEASE.equals(parser.currentName())) {
          Optional<ReleaseNumber> requiredRelease = ReleaseNumber.parse(parser.getText());
          if (requiredRelease.isEmpty()
              || requiredRelease.get().isNewerThan(ProgramRelease.CURRENT.version())) {
            throw new NewerReleaseException(requiredRelease);
          }
        }
        parser.skipChildren();
      }
    }
  }

  private static boolean isUnknownPart(JsonMappingException failure) {
    return failure instanceof UnrecognizedPropertyException
        || (failure instanceof InvalidTypeIdException type && type.getTypeId() != null)
        || (failure instanceof InvalidFormatException format
            && format.getValue() instanceof String
            && format.getTargetType().isEnum());
  }
}
