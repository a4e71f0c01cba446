package io.sealift.cli.argument;

import io.sealift.client.report.CommandFailure;
import java.util.regex.Pattern;

/** Checks the ids that users type before they become part of a request's path. */
public final class UrlPathIdValidator {
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");

  private UrlPathIdValidator() {}

  /**
   * Checks that the id has only letters, digits and hyphens, so that it is safe in a URL path, and
   * returns it.
   *
   * @param argumentName the argument's name for the error message, such as {@code ACCOUNT}
   * @throws CommandFailure with {@code REFUSED} if the id is malformed
   */
  public static String require(String argumentName, String id) throws CommandFailure {
    if (!ID.matcher(id).matches()) {
      throw CommandFailure.refused(argumentName + ": must be an id of letters, digits and hyphens");
    }
    return id;
  }
}
