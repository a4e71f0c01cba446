package io.sealift.system.simulation.request;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** The random choices of one seed. Confined to one thread. */
final class Dice {
  /** The state has nothing that the chosen step could act on. */
  static final class NothingToPickException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final SplittableRandom random;

  Dice(long seed) {
    random = new SplittableRandom(seed);
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> Optional<T> maybe(int percent, T value) {
    return chance(percent) ? Optional.of(value) : Optional.empty();
  }

  <T> T pick(List<T> values) {
    if (values.isEmpty()) {
      throw new NothingToPickException();
    }
    return values.get(random.nextInt(values.size()));
  }

  <T> T pick(Stream<T> values) {
    return pick(values.toList());
  }

  <T extends Enum<T>> T pick(Class<T> type) {
    return pick(List.of(type.getEnumConstants()));
  }

  <T> List<T> some(int percent, List<T> values) {
    return values.stream().filter(_ -> chance(percent)).toList();
  }
}
