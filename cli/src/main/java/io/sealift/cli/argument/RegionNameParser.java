package io.sealift.cli.argument;

import io.sealift.client.report.CommandFailure;
import io.sealift.model.RegionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks the region names that users type. */
public final class RegionNameParser {
  private RegionNameParser() {}

  /**
   * The regions that an option names, in order.
   *
   * @throws CommandFailure with {@code USAGE} if a name is malformed
   */
  public static List<RegionId> parse(String option, List<String> names) throws CommandFailure {
    Set<RegionId> ids = new TreeSet<>();
    for (String name : names) {
      ids.add(parse(option, name));
    }
    return new ArrayList<>(ids);
  }

  /**
   * The region that an option or argument names.
   *
   * @throws CommandFailure with {@code USAGE} if the name is malformed
   */
  public static RegionId parse(String option, String name) throws CommandFailure {
    try {
      return new RegionId(name.strip());
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("%s: '%s': %s".formatted(option, name, e.getMessage()), e);
    }
  }
}
