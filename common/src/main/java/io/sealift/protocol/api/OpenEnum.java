package io.sealift.protocol.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * A value in an answer, to which a later release may add alternatives: an enum's constant, a key
 * reference or an address. It keeps the text, so an older client can still show the value.
 *
 * @param <T> the type of the values that this release knows; their {@code toString} is the text
 */
@SuppressWarnings("UnusedTypeParameter") // T allows comparisons only with the right type.
public record OpenEnum<T>(@JsonValue String text) {
  @JsonCreator
  public OpenEnum {}

  public static <T> OpenEnum<T> of(T known) {
    return new OpenEnum<>(known.toString());
  }

  public boolean is(T known) {
    return text.equals(known.toString());
  }

  @SafeVarargs
  public final boolean isAnyOf(T... known) {
    for (T each : known) {
      if (is(each)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public String toString() {
    return text;
  }
}
