package io.sealift.runtime.config;

import java.util.List;

/**
 * Checks that settings fit together. Values that could not be read are missing, so a check must use
 * only {@link ConfigValues#find}.
 */
@FunctionalInterface
public interface ConfigCheck {
  /** Returns the problems, one line each: {@code key: reason}. */
  List<String> problems(ConfigValues values);
}
