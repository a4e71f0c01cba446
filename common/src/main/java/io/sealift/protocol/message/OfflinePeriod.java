package io.sealift.protocol.message;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/** A time in which an agent had no contact with the head office, by the site's clock. */
public record OfflinePeriod(
    Cause cause, Instant from, Instant until, Optional<UntrustedText> detail) {
  private static final Instant MAX_TIME = Instant.parse("9999-01-01T00:00:00Z");

  /** The cause of the absence, as the agent has diagnosed it. */
  public enum Cause {
    LINK_DOWN("the agent ran, but could not reach the head office"),
    STOPPED("the agent was stopped"),
    FAILED("the agent could not run"),
    CRASHED("the agent crashed or was killed"),
    SHUT_DOWN("the machine was shut down or rebooted"),
    POWER_LOST("the machine restarted without a clean stop, as after a power cut"),
    UNKNOWN("the cause is unknown, because the agent cannot write its notes"),
    @JsonEnumDefaultValue
    OTHER("only a newer release of Sealift can name the cause");

    private final String description;

    Cause(String description) {
      this.description = description;
    }

    public String description() {
      return description;
    }
  }

  public OfflinePeriod {
    if (Stream.of(from, until)
        .anyMatch(time -> time.isBefore(Instant.EPOCH) || time.isAfter(MAX_TIME))) {
      throw new IllegalArgumentException("an absence must be between the years 1970 and 9999");
    }
  }
}
