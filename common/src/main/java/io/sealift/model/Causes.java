package io.sealift.model;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Searches an exception and its causes. Short commands do not have commons-lang3, which could. */
public final class Causes {
  private Causes() {}

  /** Returns the failure itself, and then its causes. */
  public static Stream<Throwable> of(@Nullable Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
  }

  public static <T> Optional<T> find(Throwable failure, Class<T> type) {
    return of(failure).filter(type::isInstance).map(type::cast).findFirst();
  }

  public static boolean hasAny(Throwable failure, Class<?>... types) {
    return Stream.of(types).anyMatch(type -> find(failure, type).isPresent());
  }
}
