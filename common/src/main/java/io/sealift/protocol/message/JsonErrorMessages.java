package io.sealift.protocol.message;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns errors of the JSON parser into one line for the author of the text: {@code field: reason}.
 * The line contains no parser location, no names of Java types, and nothing of the text, which may
 * contain secrets.
 */
public final class JsonErrorMessages {
  private static final int MAX_CHARACTERS = 300;
  private static final Pattern DUPLICATE_FIELD =
      Pattern.compile("Duplicate (?:field|Object property) [\"'](.{1,200}?)[\"'].*");

  private JsonErrorMessages() {}

  public static String explain(IOException failure) {
    String line =
        failure instanceof JsonMappingException mapping
            ? explainMapping(mapping)
            : explainSyntax(failure);
    String printable = TextSanitizer.printable(line.lines().findFirst().orElse(""));
    return printable.length() <= MAX_CHARACTERS
        ? printable
        : printable.substring(0, MAX_CHARACTERS) + "…";
  }

  private static String explainMapping(JsonMappingException mapping) {
    if (mapping.getCause() instanceof StreamConstraintsException tooLarge) {
      return explainSyntax(tooLarge);
    }
    String message = String.valueOf(mapping.getOriginalMessage());
    if (message.startsWith("Trailing token")) {
      return "there is text after the end of the JSON value";
    }
    StringBuilder path = new StringBuilder();
    for (JsonMappingException.Reference reference : mapping.getPath()) {
      if (reference.getFieldName() == null) {
        path.append('[').append(reference.getIndex()).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".").append(reference.getFieldName());
      }
    }
    if (mapping instanceof InvalidTypeIdException) {
      path.append(path.isEmpty() ? "" : ".").append("type");
    }
    String reason = reason(mapping, message);
    return path.isEmpty() ? reason : path + ": " + reason;
  }

  private static String reason(JsonMappingException mapping, String message) {
    if (mapping instanceof InvalidTypeIdException unknownType) {
      return unknownType.getTypeId() == null ? "is missing" : "is not a known type";
    }
    if (mapping instanceof UnrecognizedPropertyException) {
      return "is not a known field";
    }
    if (message.startsWith("Missing required creator property")) {
      return "is missing";
    }
    if (message.startsWith("Null value for creator property")
        || message.startsWith("Invalid `null`")
        || message.startsWith("Cannot map `null`")) {
      return "must not be null";
    }
    if (mapping.getCause() instanceof IllegalArgumentException invalidValue) {
      return String.valueOf(invalidValue.getMessage());
    }
    if (mapping.getCause() instanceof InputCoercionException) {
      return "is out of range";
    }
    @Nullable Class<?> targetType =
        mapping instanceof MismatchedInputException mismatch ? mismatch.getTargetType() : null;
    return targetType == null ? "has the wrong form" : "must be " + describe(targetType);
  }

  private static String describe(Class<?> targetType) {
    if (targetType.isEnum()) {
      return "one of "
          + Arrays.stream(targetType.getEnumConstants())
              .map(constant -> StrictJson.mapper().valueToTree(constant).asText())
              .collect(Collectors.joining(", "));
    }
    if (targetType == boolean.class || targetType == Boolean.class) {
      return "true or false";
    }
    if (targetType == Instant.class) {
      return "a time such as 2026-01-02T03:04:05Z";
    }
    if (targetType.isPrimitive() || Number.class.isAssignableFrom(targetType)) {
      return "a whole number in range";
    }
    if (Collection.class.isAssignableFrom(targetType)) {
      return "a list";
    }
    if (targetType == String.class || isStringWrapper(targetType)) {
      return "text";
    }
    return Map.class.isAssignableFrom(targetType)
            || targetType.isRecord()
            || targetType.isInterface()
        ? "an object"
        : "text";
  }

  // Whether the type is a record that wraps a single string, such as an id. JSON has such a record
  // as a plain string.
  private static boolean isStringWrapper(Class<?> targetType) {
    return targetType.isRecord()
        && targetType.getRecordComponents().length == 1
        && targetType.getRecordComponents()[0].getType() == String.class;
  }

  private static String explainSyntax(IOException failure) {
    if (!(failure instanceof JsonProcessingException jsonException)) {
      return "not valid JSON: cannot be read as text";
    }
    String message = String.valueOf(jsonException.getOriginalMessage());
    Matcher duplicate = DUPLICATE_FIELD.matcher(message);
    if (duplicate.lookingAt()) {
      return duplicate.group(1) + ": appears twice";
    }
    if (failure instanceof StreamConstraintsException) {
      return message.contains("nesting depth")
          ? "JSON is nested deeper than " + StrictJson.MAX_DEPTH
          : "JSON has a name, text or number that is too long";
    }
    return "not valid JSON";
  }
}
