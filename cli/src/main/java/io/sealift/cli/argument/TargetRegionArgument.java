package io.sealift.cli.argument;

import io.sealift.client.report.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One value of {@code --to}: {@code REGION} or {@code REGION=KEY}. */
public record TargetRegionArgument(String region, String key) {

  /**
   * Parses {@code REGION[=KEY]}. The key defaults to {@link EncryptionKeyChoice#DEFAULT}.
   *
   * @throws CommandFailure with {@code USAGE} if the region or the key is empty
   */
  public static TargetRegionArgument parse(String text) throws CommandFailure {
    int separatorIndex = text.indexOf('=');
    String region = separatorIndex < 0 ? text : text.substring(0, separatorIndex);
    String key =
        separatorIndex < 0 ? EncryptionKeyChoice.DEFAULT : text.substring(separatorIndex + 1);
    if (region.isEmpty() || key.isEmpty()) {
      throw CommandFailure.usage("--to: must be REGION or REGION=KEY, not \"%s\"".formatted(text));
    }
    return new TargetRegionArgument(region, key);
  }

  /**
   * Finds {@code all} or {@code all=KEY} among the values of {@code --to}.
   *
   * @throws CommandFailure with {@code USAGE} if there are two different such values
   */
  public static Optional<String> findWildcard(List<String> values) throws CommandFailure {
    List<String> wildcards =
        values.stream()
            .filter(text -> text.equals("all") || text.startsWith("all="))
            .distinct()
            .toList();
    if (wildcards.size() > 1) {
      throw CommandFailure.usage("--to: name all only once");
    }
    return wildcards.stream().findFirst();
  }

  /**
   * Replaces {@code wildcard} or {@code all=KEY} with one value for each region. An explicit {@code
   * REGION=KEY} takes precedence.
   *
   * @param values the values of {@code --to}
   * @param wildcard the value in {@code values} to expand
   * @throws CommandFailure with {@code USAGE} if the key after {@code all=} is empty
   */
  public static List<String> expand(List<String> values, String wildcard, List<String> regions)
      throws CommandFailure {
    String key = wildcard.contains("=") ? "=" + parse(wildcard).key() : "";
    List<String> expanded = new ArrayList<>(values);
    expanded.removeIf(wildcard::equals);
    for (String region : regions) {
      if (expanded.stream().noneMatch(text -> text.startsWith(region + "="))) {
        expanded.remove(region);
        expanded.add(region + key);
      }
    }
    return expanded;
  }
}
