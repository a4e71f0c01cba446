package io.sealift.system.simulation.network;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the few methods that agents use of a large interface. Any other call fails. */
final class PartialFake<T> {
  private final Class<T> type;
  private final Map<String, BiFunction<Object, Arguments, @Nullable Object>> methods =
      new HashMap<>();

  /** The arguments of one call. */
  record Arguments(List<Object> all) {
    @SuppressWarnings({
      "unchecked",
      "TypeParameterUnusedInFormals"
    }) // The interface fixes the type.
    <A> A get(int index) {
      return (A) all.get(index);
    }
  }

  PartialFake(Class<T> type) {
    this.type = type;
  }

  /** Implements all methods of this name. */
  PartialFake<T> on(String name, Function<Arguments, @Nullable Object> body) {
    methods.put(name, (self, arguments) -> body.apply(arguments));
    return this;
  }

  /** Implements methods that return the object itself, or nothing. */
  PartialFake<T> fluent(String name, Consumer<Arguments> body) {
    methods.put(
        name,
        (self, arguments) -> {
          body.accept(arguments);
          return self;
        });
    return this;
  }

  T build() {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              var body = methods.get(method.getName());
              if (body == null) {
                throw new AssertionError("not simulated: " + method);
              }
              return body.apply(
                  self, new Arguments(arguments == null ? List.of() : Arrays.asList(arguments)));
            }));
  }
}
