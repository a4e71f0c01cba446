package io.sealift.client.report;

import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A failure that can carry a remedy: a command for the user to run. The command line formats the
 * remedy, so it is separate from the reason.
 */
public interface FailureWithRemedy {
  /** Returns the error message without the suggested command. */
  String reason();

  Optional<Remedy> remedy();

  /** An {@link IOException} that can suggest a command with which the user fixes the problem. */
  class IoFailure extends IOException implements FailureWithRemedy {
    private final String text;
    private final transient Optional<Remedy> remedy;

    public IoFailure(String text, Remedy remedy) {
      this(text, remedy, null);
    }

    public IoFailure(String text, Remedy remedy, @Nullable Throwable cause) {
      this(text, Optional.of(remedy), cause);
    }

    protected IoFailure(String text, Optional<Remedy> remedy, @Nullable Throwable cause) {
      super(remedy.map(command -> command.appendTo(text)).orElse(text), cause);
      this.text = text;
      this.remedy = remedy;
    }

    @Override
    public String reason() {
      return text;
    }

    @Override
    public Optional<Remedy> remedy() {
      return remedy;
    }
  }
}
