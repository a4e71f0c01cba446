package io.sealift.runtime.config;

import java.util.List;

/**
 * Validates a combination of settings. It also runs if some settings are missing or invalid, so it
 * must read them with {@link ConfigValues#find}; {@code get} would throw.
 */
@FunctionalInterface
public interface ConfigCheck {
  /** Returns the problems, one line each: {@code key: reason}. */
  List<String> problems(ConfigValues values);
}
