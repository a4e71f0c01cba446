package io.sealift.cli.command.version;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/** The options of {@code image replicate} that say who tests and approves a version. */
final class ApprovalOptions {
  private static final long NEVER = Long.MAX_VALUE;

  @Option(
      names = "--manual",
      negatable = true,
      description =
          "A complete version waits for 'image release', so that you can test it. --no-manual ends"
              + " that.")
  private @Nullable Boolean manual;

  @Option(
      names = "--pilot",
      split = ",",
      paramLabel = "REGION|none",
      description =
          "Regions that use a complete version before its release; at first none. Sets --manual.")
  private @Nullable List<String> pilots;

  @Option(
      names = "--release-after",
      paramLabel = "TIME|never",
      converter = ReleaseAfterConverter.class,
      description =
          "Release a version after this time at the pilots, if all hosts that follow it there"
              + " have reported it without an error; at first never.")
  private @Nullable Long releaseAfter;

  /** Parses {@code --release-after} into seconds. */
  static final class ReleaseAfterConverter implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return text.equals("never")
          ? NEVER
          : new ImageReplicateCommand.GracePeriodConverter().convert(text);
    }
  }

  boolean isGiven() {
    return manual != null || pilots != null || releaseAfter != null;
  }

  Optional<Boolean> manual() {
    return Optional.ofNullable(manual);
  }

  Optional<List<String>> pilots() {
    return Optional.ofNullable(pilots)
        .map(regions -> regions.equals(List.of("none")) ? List.of() : regions);
  }

  Optional<Long> releaseAfterSeconds() {
    return Optional.ofNullable(releaseAfter).filter(seconds -> seconds != NEVER);
  }

  boolean releaseAfterNever() {
    return releaseAfter != null && releaseAfter == NEVER;
  }
}
