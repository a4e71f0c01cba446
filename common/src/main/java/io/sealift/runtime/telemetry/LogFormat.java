package io.sealift.runtime.telemetry;

import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;

/** The form of each line that a process writes to its log on standard output. */
public enum LogFormat {
  JSON,
  TEXT;

  public static final ConfigKey<LogFormat> SETTING =
      ConfigKey.withDefault(
          "log.format",
          ConfigType.oneOf(LogFormat.class),
          "json",
          "Format of the log on standard output: one JSON object per line, or text for people.");
}
