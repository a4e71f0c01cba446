package io.sealift.cli.command.account;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.config.ConfigType;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code --expires} of a new access key. */
final class ExpiryOption {
  @Option(
      names = "--expires",
      paramLabel = "TIME",
      converter = Lifetime.class,
      description = "The new key stops working after this time, as 12h or 90d.")
  private @Nullable Duration lifetime;

  static final class Lifetime implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      try {
        return ConfigType.duration(Duration.ofSeconds(1), Duration.ofDays(3650))
            .parser()
            .apply(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("must be 1s to 3650d with a unit s, m, h or d");
      }
    }
  }

  /** Returns whether the option was given. */
  boolean addTo(ObjectNode request) {
    if (lifetime != null) {
      request.put("expiresInSeconds", lifetime.toSeconds());
    }
    return lifetime != null;
  }
}
