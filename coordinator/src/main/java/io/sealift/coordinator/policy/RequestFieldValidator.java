package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.TransferMode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Checks the fields that users fill in, by the rules of the ECS API. Every refusal names the field.
 */
public final class RequestFieldValidator {
  private static final Pattern NAME_PATTERN = Pattern.compile("\\p{L}[\\p{L}\\p{N}.:_-]*");
  private static final Pattern LABEL_PATTERN =
      Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N} .:_+()-]{0,127}");
  private static final String RESERVED_PREFIX_MESSAGE = "must not start with 'acs:' or 'aliyun'";
  private static final int MAX_NAME_LENGTH = 128;
  private static final int MAX_DESCRIPTION_LENGTH = 256;
  private static final int MAX_TAGS = 20;
  private static final int MAX_TAG_LENGTH = 128;
  private static final int MAX_PRIORITY = 9;
  private static final int MAX_RETENTION_DAYS = 65_536;

  /**
   * The lowest rate limit, in bytes per second. At a lower rate, a block would not arrive within
   * agents' time limits.
   */
  private static final long MIN_RATE = RateLimit.LOWEST.bytesPerSecond();

  private RequestFieldValidator() {}

  /**
   * Parses a request token.
   *
   * @throws RefusedException with {@code MALFORMED_TOKEN}
   */
  public static RequestToken token(String value) {
    try {
      return new RequestToken(value);
    } catch (IllegalArgumentException e) {
      throw new RefusedException(
          RefusalReason.MALFORMED_TOKEN, "requestToken", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the region with this id.
   *
   * @throws RefusedException with the reason {@code unknown} if the cluster has no such region
   */
  public static RegionId region(
      RefusalReason unknown, String field, String value, Set<RegionId> knownRegions) {
    return parseRegion(value)
        .filter(knownRegions::contains)
        .orElseThrow(
            () -> new RefusedException(unknown, field, value, formatRegions(knownRegions)));
  }

  /**
   * Returns the region with this id.
   *
   * @throws RefusedException with {@code UNKNOWN_REGION} if the cluster has no such region
   */
  public static RegionId region(String field, String value, Set<RegionId> knownRegions) {
    return region(RefusalReason.UNKNOWN_REGION, field, value, knownRegions);
  }

  private static Optional<RegionId> parseRegion(String region) {
    try {
      return Optional.of(new RegionId(region));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String formatRegions(Set<RegionId> regions) {
    return ShortList.of(new TreeSet<>(regions));
  }

  /**
   * Checks that a name has 2 to 128 allowed characters, contains no URL, and does not start with
   * {@code acs:} or {@code aliyun}.
   *
   * @throws RefusedException with {@code MALFORMED_NAME}
   */
  public static void name(String field, String value) {
    name(RefusalReason.MALFORMED_NAME, field, value);
  }

  public static void name(RefusalReason refusalReason, String field, String value) {
    if (value.length() < 2 || value.length() > MAX_NAME_LENGTH) {
      throw new RefusedException(
          refusalReason, field, "must have 2 to 128 characters, has " + value.length());
    }
    if (isReserved(value)) {
      throw new RefusedException(refusalReason, field, RESERVED_PREFIX_MESSAGE);
    }
    if (isUrl(value)) {
      throw new RefusedException(refusalReason, field, "must not contain 'http://' or 'https://'");
    }
    if (!NAME_PATTERN.matcher(value).matches() || !TextSanitizer.isPrintable(value)) {
      throw new RefusedException(
          refusalReason,
          field,
          "must start with a letter and hold only letters, digits, '.', ':', '_' and '-'");
    }
  }

  public static void description(String field, Optional<String> value) {
    String text = value.orElse("none");
    Optional<String> problem = Optional.empty();
    if (text.length() < 2 || text.length() > MAX_DESCRIPTION_LENGTH) {
      problem = Optional.of("must have 2 to 256 characters, has " + text.length());
    } else if (text.startsWith("http://") || text.startsWith("https://")) {
      problem = Optional.of("must not start with 'http://' or 'https://'");
    } else if (!TextSanitizer.isPrintable(text)) {
      problem = Optional.of(TextSanitizer.UNSAFE_TEXT_MESSAGE);
    }
    problem.ifPresent(reason -> {
      throw new RefusedException(RefusalReason.MALFORMED_DESCRIPTION, field, reason);
    });
  }

  public static void versionLabel(String text) {
    if (text.isBlank() || text.length() > MAX_NAME_LENGTH) {
      throw RefusedException.invalid(
          "label", "must have 1 to 128 characters, has " + text.strip().length());
    }
    requirePrintable("label", text);
  }

  public static TransferMode transfer(String text) {
    try {
      return TransferModeSetting.parseMode(text);
    } catch (IllegalArgumentException e) {
      throw RefusedException.invalid("transfer", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Refuses an explicit base (older version) if the transfer mode is {@code FULL}, which uses none.
   */
  public static void requireBaseAllowed(String field, TransferMode transfer) {
    if (transfer == TransferMode.FULL) {
      throw RefusedException.invalid(field, "a full transfer uses no older version");
    }
  }

  /**
   * Refuses text with non-printable characters, which could manipulate a terminal or web page.
   *
   * @throws RefusedException with {@code INVALID}
   */
  public static void requirePrintable(String field, String text) {
    if (!TextSanitizer.isPrintable(text)) {
      throw RefusedException.invalid(field, TextSanitizer.UNSAFE_TEXT_MESSAGE);
    }
  }

  /**
   * Checks the tags of a new object.
   *
   * @throws RefusedException with {@code TOO_MANY_TAGS}, {@code MALFORMED_TAG_KEY} or {@code
   *     MALFORMED_TAG_VALUE}
   */
  public static void newTags(String field, Map<String, String> tags) {
    addedTags(field, tags);
    if (tags.values().stream().anyMatch(RequestFieldValidator::isReserved)) {
      throw new RefusedException(
          RefusalReason.MALFORMED_TAG_VALUE, field + " value", RESERVED_PREFIX_MESSAGE);
    }
  }

  /**
   * Checks tags that are added to an existing object. Unlike in {@link #newTags}, a value may start
   * with {@code acs:} or {@code aliyun}; a key still must not.
   */
  public static void addedTags(String field, Map<String, String> tags) {
    if (tags.size() > MAX_TAGS) {
      throw new RefusedException(RefusalReason.TOO_MANY_TAGS, field, tags.size());
    }
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      requireValidTagPart(RefusalReason.MALFORMED_TAG_KEY, field + " key", tag.getKey(), 1);
      if (isReserved(tag.getKey())) {
        throw new RefusedException(
            RefusalReason.MALFORMED_TAG_KEY, field + " key", RESERVED_PREFIX_MESSAGE);
      }
      requireValidTagPart(RefusalReason.MALFORMED_TAG_VALUE, field + " value", tag.getValue(), 0);
    }
  }

  private static void requireValidTagPart(
      RefusalReason refusalReason, String field, String text, int minLength) {
    if (text.length() < minLength || text.length() > MAX_TAG_LENGTH) {
      throw new RefusedException(
          refusalReason, field, "must have %d to 128 characters".formatted(minLength));
    }
    if (!TextSanitizer.isPrintable(text)) {
      throw new RefusedException(refusalReason, field, TextSanitizer.UNSAFE_TEXT_MESSAGE);
    }
    if (isUrl(text)) {
      throw new RefusedException(refusalReason, field, "must not contain 'http://' or 'https://'");
    }
  }

  /** Adds the second tags to the first ones and overwrites equal keys. */
  public static Map<String, String> mergeTags(
      String field, Map<String, String> first, Map<String, String> second) {
    Map<String, String> merged = new LinkedHashMap<>(first);
    merged.putAll(second);
    if (merged.size() > MAX_TAGS) {
      throw new RefusedException(RefusalReason.TOO_MANY_TAGS, field, merged.size());
    }
    return merged;
  }

  /**
   * Checks and returns a snapshot's retention period.
   *
   * @throws RefusedException with {@code MALFORMED_RETENTION} unless it is 1 to 65,536 days
   */
  public static Optional<Integer> retention(String field, Optional<Integer> days) {
    if (days.isPresent() && (days.get() < 1 || days.get() > MAX_RETENTION_DAYS)) {
      throw new RefusedException(RefusalReason.MALFORMED_RETENTION, field, days.get());
    }
    return days;
  }

  public static void traits(Traits traits) {
    traits.family().ifPresent(family -> name(RefusalReason.MALFORMED_FAMILY, "family", family));
    requireValidLabel(RefusalReason.MALFORMED_PLATFORM, "platform", traits.platform());
    requireValidLabel(RefusalReason.MALFORMED_VERSION, "version", traits.version());
  }

  private static void requireValidLabel(
      RefusalReason refusalReason, String field, Optional<String> text) {
    if (text.isPresent() && !LABEL_PATTERN.matcher(text.get()).matches()) {
      throw new RefusedException(refusalReason, field);
    }
  }

  public static void requireOneOf(
      RefusalReason refusalReason,
      String field,
      Optional<String> value,
      List<String> allowedValues) {
    if (value.isPresent() && !allowedValues.contains(value.get())) {
      throw new RefusedException(refusalReason, field, String.join(", ", allowedValues));
    }
  }

  /**
   * Returns the given priority, or else the default.
   *
   * @throws RefusedException with {@code INVALID} unless it is 0 to 9
   */
  public static int priority(Optional<Integer> value, int defaultPriority) {
    int priority = value.orElse(defaultPriority);
    if (priority < 0 || priority > MAX_PRIORITY) {
      throw RefusedException.invalid("priority", "must be 0 to 9, not " + priority);
    }
    return priority;
  }

  /**
   * Checks and returns a rate limit in bytes per second.
   *
   * @throws RefusedException with {@code INVALID} if it is below 64 KiB per second
   */
  public static Optional<Long> rate(Optional<Long> value) {
    if (value.isPresent() && value.get() < MIN_RATE) {
      throw RefusedException.invalid(
          "maxBytesPerSecond", "must be 65536 or more, not " + value.get());
    }
    return value;
  }

  private static boolean isReserved(String text) {
    return text.startsWith("acs:") || text.startsWith("aliyun");
  }

  private static boolean isUrl(String text) {
    return text.contains("http://") || text.contains("https://");
  }
}
