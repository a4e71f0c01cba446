package io.sealift.api;

import io.sealift.protocol.ForeignText;
import java.util.List;
import java.util.stream.Stream;

/**
 * A command that solves a problem or shows its cause. A client adds the name of the program, and
 * quotes the arguments for its shell.
 *
 * @param purpose the words before the command, such as {@code to see why}
 * @param command such as {@code image list}
 * @param arguments not quoted; the user replaces a word in capitals, such as {@code FILE}
 */
public record Remedy(String purpose, String command, List<String> arguments) {
  public Remedy {
    arguments = arguments.stream().map(ForeignText::of).toList();
  }

  public static Remedy of(String purpose, String command, Object... arguments) {
    return new Remedy(purpose, command, Stream.of(arguments).map(String::valueOf).toList());
  }

  /** Proposes {@code restore}, with the arguments that it always needs. */
  public static Remedy restore(String purpose, String... options) {
    Stream<String> needed = Stream.of("BACKUPS", "--passphrase-file", "FILE");
    return new Remedy(purpose, "restore", Stream.concat(needed, Stream.of(options)).toList());
  }

  /** Returns a sentence that ends with this remedy, for readers that take only text. */
  public String after(String text) {
    return "%s; %s: sealift %s %s"
        .formatted(text, purpose, command, String.join(" ", arguments))
        .stripTrailing();
  }
}
