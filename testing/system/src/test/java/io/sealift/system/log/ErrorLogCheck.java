package io.sealift.system.log;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test if a role has logged an error that {@link ExpectedErrors} does not allow. JUnit adds
 * this extension to every test of the module.
 */
public final class ErrorLogCheck implements AfterEachCallback, AfterAllCallback {
  /**
   * The loggers of Apache Kafka, also as the text format shortens them, and at the end of a line of
   * Kafka's own format. They log an error for a slow moment or a peer that leaves, so they would
   * fail tests at random. If Kafka cannot go on, Sealift's own code logs an error, also in the
   * broker.
   */
  private static final Pattern KAFKA =
      Pattern.compile(
          "( ERROR \\[[^]]*] |\"loggerName\":\"|\\d] ERROR .* \\()"
              + "(k(afka)?|o(rg)?\\.a(pache)?\\.k(afka)?|state\\.change)\\.");

  /** These count also under Kafka's loggers, because no slow moment explains them. */
  private static final Pattern DEFECT =
      Pattern.compile(
          "Uncaught exception|user-provided callback|OutOfMemoryError|StackOverflowError");

  @Override
  public void afterEach(ExtensionContext context) {
    check(context.getRequiredTestClass());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    check(context.getRequiredTestClass());
  }

  static void check(Class<?> test) {
    ExpectedErrors annotation = test.getAnnotation(ExpectedErrors.class);
    List<String> expected = annotation == null ? List.of() : List.of(annotation.value());
    List<String> unexpected =
        RoleLogs.takeErrors().stream()
            .filter(KAFKA.asPredicate().negate().or(DEFECT.asPredicate()))
            .filter(error -> expected.stream().noneMatch(error::contains))
            .toList();
    if (!unexpected.isEmpty()) {
      throw new AssertionError(
          "A role has logged errors. Fix their cause, or add @ExpectedErrors if the test provokes"
              + " them:\n"
              + String.join("\n", unexpected));
    }
  }
}
