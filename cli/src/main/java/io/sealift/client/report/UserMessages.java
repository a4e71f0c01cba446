package io.sealift.client.report;

import java.util.function.Consumer;

/**
 * Receives the lines that a command prints for people. Warnings have a separate consumer, because
 * {@code --json} hides only the other lines. Safe for use by many threads if both receivers are.
 *
 * @param warnings gets each warning as a whole line
 */
public record UserMessages(Consumer<String> lines, Consumer<String> warnings)
    implements Consumer<String> {

  /** Creates an instance that sends both ordinary messages and warnings to {@code consumer}. */
  public static UserMessages to(Consumer<String> consumer) {
    return new UserMessages(consumer, consumer);
  }

  @Override
  public void accept(String line) {
    lines.accept(line);
  }

  public void warn(String text) {
    warnings.accept("warning: " + text);
  }
}
