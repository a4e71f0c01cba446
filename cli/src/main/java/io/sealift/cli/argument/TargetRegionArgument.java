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
    int equals = text.indexOf('=');
    String region = equals < 0 ? text : text.substring(0, equals);
    String key = equals < 0 ? EncryptionKeyChoice.DEFAULT : text.substring(equals + 1);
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
  public static Optional<String> allIn(List<String> typed) throws CommandFailure {
    List<String> all =
        typed.stream()
            .filter(text -> text.equals("all") || text.startsWith("all="))
            .distinct()
            .toList();
    if (all.size() > 1) {
      throw CommandFailure.usage("--to: name all only once");
    }
    return all.stream().findFirst();
  }

  /**
   * Replaces {@code all} or {@code all=KEY} with one value for each region. An explicit {@code
   * REGION=KEY} takes precedence.
   *
   * @param typed the values of {@code --to}
   * @param all the value in {@code typed} to expand
   * @throws CommandFailure with {@code USAGE} if the key after {@code all=} is empty
   */
  public static List<String> expand(List<String> typed, String all, List<String> regions)
      throws CommandFailure {
    String key = all.contains("=") ? "=" + parse(all).key() : "";
    List<String> single = new ArrayList<>(typed);
    single.removeIf(all::equals);
    for (String region : regions) {
      if (single.stream().noneMatch(text -> text.startsWith(region + "="))) {
        single.remove(region);
        single.add(region + key);
      }
    }
    return single;
  }
}
