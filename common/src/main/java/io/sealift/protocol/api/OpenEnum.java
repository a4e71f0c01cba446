package io.sealift.protocol.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/**
 * A response value, such as an enum constant, whose possible values may grow in later Sealift
 * releases. It keeps the raw text, so that an older client can still display an unknown value.
 *
 * @param <T> the type of the values that this release knows; their {@code toString} is the text
 */
@SuppressWarnings("UnusedTypeParameter") // T allows comparisons only with the right type.
public record OpenEnum<T>(@JsonValue String text) {
  @JsonCreator
  public OpenEnum {}

  public static <T> OpenEnum<T> of(T value) {
    return new OpenEnum<>(value.toString());
  }

  public boolean is(T value) {
    return text.equals(value.toString());
  }

  @SafeVarargs
  public final boolean isAnyOf(T... values) {
    for (T value : values) {
      if (is(value)) {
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
