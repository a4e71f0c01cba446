package io.sealift.cli.argument;

import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;

/** One value of {@code --to}: {@code REGION} or {@code REGION=KEY}. */
public record RegionAndKey(String region, String key) {

  /** Reads the value. Without a key, it has {@link KeyChoice#DEFAULT}. */
  public static RegionAndKey parse(String text) throws CommandFailure {
    int equals = text.indexOf('=');
    String region = equals < 0 ? text : text.substring(0, equals);
    String key = equals < 0 ? KeyChoice.DEFAULT : text.substring(equals + 1);
    if (region.isEmpty() || key.isEmpty()) {
      throw new CommandFailure(
          ExitCode.USAGE, "--to: must be REGION or REGION=KEY, not \"%s\"".formatted(text));
    }
    return new RegionAndKey(region, key);
  }
}
