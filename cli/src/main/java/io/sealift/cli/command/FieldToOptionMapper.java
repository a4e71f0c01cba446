package io.sealift.cli.command;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Translates the field name in an API error into the option and value that the user typed. For
 * example, {@code targets[1].keyId} becomes {@code --to west=backup}.
 */
public record FieldToOptionMapper(ParseResult parsed) {
  private static final Pattern FIELD =
      Pattern.compile("(?:targets\\[([0-9]+)]\\.?)?([A-Za-z]*)(?: key| value)?");
  private static final String TARGETS_OPTION = "--to";
  private static final Set<String> TARGET_FIELDS = Set.of("", "region", "keyId", "encrypt");
  private static final Map<String, String> OPTION_BY_FIELD =
      Map.ofEntries(
          Map.entry("maxBytesPerSecond", "--max-rate"),
          Map.entry("accountId", "--account"),
          Map.entry("tags", "--tag"),
          Map.entry("keyId", "--key"),
          Map.entry("baseId", "--base"),
          Map.entry("scrubBytesPerSecond", "--scrub-rate"),
          Map.entry("windows", "--during"),
          Map.entry("maxSendBytesPerSecond", "--max-send-rate"),
          Map.entry("sendWindows", "--send-during"),
          Map.entry("graceSeconds", "--grace"),
          Map.entry("pilots", "--pilot"),
          Map.entry("releaseAfterSeconds", "--release-after"));

  /** API fields that match no option. Their errors are printed without the field's name. */
  private static final Set<String> FIELDS_WITHOUT_OPTION =
      Set.of("addAccounts", "removeAccounts", "account", "authorization");

  private static final int MAX_SHOWN_CHARACTERS = 60;

  public static FieldToOptionMapper of(ParseResult parsed) {
    return new FieldToOptionMapper(parsed);
  }

  /** Prefixes an API error with the argument that caused it, or else with the field's path. */
  public String describe(String path, String reason) {
    String fallback = path.isEmpty() ? reason : path + ": " + reason;
    Matcher matcher = FIELD.matcher(path.startsWith("add[") ? "add" : path);
    if (path.isEmpty() || !matcher.matches()) {
      return fallback;
    }
    String field = matcher.group(2);
    if (matcher.group(1) != null) {
      String target = targetArgument(Integer.parseInt(matcher.group(1)));
      if (TARGET_FIELDS.contains(field)) {
        return target.isEmpty() ? reason : formatOptionError(TARGETS_OPTION, target, reason);
      }
    }
    if (field.equals("targets") && parsed.commandSpec().findOption(TARGETS_OPTION) != null) {
      return TARGETS_OPTION + ": " + reason;
    }
    if (FIELDS_WITHOUT_OPTION.contains(field)) {
      return reason;
    }
    String name =
        OPTION_BY_FIELD.getOrDefault(
            field, "--" + field.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT));
    @Nullable OptionSpec option = parsed.commandSpec().findOption(name);
    if (option != null && parsed.hasMatchedOption(option)) {
      return formatOptionError(name, String.join(",", option.originalStringValues()), reason);
    }
    boolean isPositional = field.endsWith("Id") || field.equals("region") || field.equals("name");
    if (isPositional && parsed.hasMatchedPositional(0)) {
      String argument = String.join(" ", parsed.matchedPositional(0).originalStringValues());
      return argument + ": " + reason;
    }
    return fallback;
  }

  private String targetArgument(int index) {
    List<String> targets = parsed.matchedOptionValue(TARGETS_OPTION, List.of());
    // 'image replicate' sends no target for "--to all", so the error's index does not count it.
    return targets.stream()
        .filter(target ->
            !target.matches("all(=.*)?") || !parsed.commandSpec().name().equals("replicate"))
        .skip(index)
        .findFirst()
        .orElse("");
  }

  /** Formats {@code option value: reason}, omitting a long value. */
  private static String formatOptionError(String option, String value, String reason) {
    boolean isShown = !value.isEmpty() && value.length() <= MAX_SHOWN_CHARACTERS;
    return option + (isShown ? " " + value : "") + ": " + reason;
  }
}
