package io.sealift.runtime.config;

import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes addresses that only processes on this machine can reach. */
public final class Loopback {
  private static final Pattern LOOPBACK_HOST =
      Pattern.compile("localhost|127\\.\\d{1,3}\\.\\d{1,3}\\.\\d{1,3}|\\[?(::|(0:){7})1]?");

  private Loopback() {}

  /** Whether the host is {@code localhost} or a loopback address. Does not resolve names. */
  public static boolean isLoopback(String host) {
    return LOOPBACK_HOST.matcher(host.toLowerCase(Locale.ROOT)).matches();
  }
}
