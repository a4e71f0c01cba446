package io.sealift.cli.command.account;

import io.sealift.cli.argument.DurationArgumentParser;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The option {@code --expires}, which sets the lifetime of a new access key. */
final class ExpiryOption {
  @Option(
      names = "--expires",
      paramLabel = "TIME",
      converter = LifetimeConverter.class,
      description = "The new key stops working after this time, as 12h or 90d.")
  private @Nullable Duration lifetime;

  static final class LifetimeConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return DurationArgumentParser.parse(text, 1, 3650);
    }
  }

  Optional<Integer> seconds() {
    return Optional.ofNullable(lifetime).map(time -> Math.toIntExact(time.toSeconds()));
  }
}
