package io.sealift.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.client.RestClient;
import io.sealift.cli.terminal.Amounts;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.Printout;
import io.sealift.config.ConfigType;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code region set}: changes a region's scrub. */
@Command(
    name = "set",
    description = {
      "Change how often and how fast a region checks its images for damage.",
      "Administrators only."
    })
public final class RegionSet extends ClientCommand {
  @Parameters(paramLabel = "REGION", description = "The region to change.")
  private String region = "";

  @Option(
      names = "--scrub-every",
      paramLabel = "TIME",
      converter = Interval.class,
      description = "Time between checks, as 12h or 7d; off stops them. At first 30d.")
  private @Nullable Long everySeconds;

  @Option(
      names = "--scrub-rate",
      paramLabel = "RATE",
      converter = ByteCount.class,
      description = "Bytes per second that a check reads, as 200M. At first 50M.")
  private @Nullable Long bytesPerSecond;

  /** Reads a time as seconds. {@code off} is 0 for the API. */
  static final class Interval implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.equals("off")) {
        return 0L;
      }
      try {
        return ConfigType.duration(Duration.ofSeconds(1), Duration.ofDays(366))
            .parser()
            .apply(text)
            .toSeconds();
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("must be off, or 1s to 366d with a unit s, m, h or d");
      }
    }
  }

  /** Creates a command that finds its cluster in this environment. */
  public RegionSet(Map<String, String> environment) {
    super(environment);
  }

  @Override
  protected ExitCode run(RestClient client, Printout printout)
      throws IOException, InterruptedException, CommandFailure {
    if (everySeconds == null && bytesPerSecond == null) {
      throw new CommandFailure(ExitCode.USAGE, "give --scrub-every, --scrub-rate or both");
    }
    ObjectNode body = StrictJson.mapper().createObjectNode();
    if (everySeconds != null) {
      body.put("scrubEverySeconds", everySeconds);
    }
    if (bytesPerSecond != null) {
      body.put("scrubBytesPerSecond", bytesPerSecond);
    }
    client.postRepeatable("/v1/regions/" + PathSteps.require("REGION", region), body);
    for (JsonNode changed : client.get("/v1/regions", Map.of()).path("regions")) {
      if (changed.path("region").asText().equals(region)) {
        printout.result(changed);
        printout.line("scrub of region %s: %s".formatted(region, settings(changed.path("scrub"))));
      }
    }
    return ExitCode.DONE;
  }

  private static String settings(JsonNode scrub) {
    long every = scrub.path("everySeconds").asLong();
    return every == 0
        ? "off"
        : "every %s, at %s/s"
            .formatted(
                Amounts.duration(every), Amounts.bytes(scrub.path("bytesPerSecond").asLong()));
  }
}
