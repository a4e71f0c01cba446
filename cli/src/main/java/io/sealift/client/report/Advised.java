package io.sealift.client.report;

import io.sealift.protocol.api.Remedy;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A failure that may know a command that helps. Only the command line knows how to print that. */
public interface Advised {
  /** The message without the remedy. */
  String reason();

  Optional<Remedy> remedy();

  /** For code that can throw only an {@link IOException}. */
  class IoFailure extends IOException implements Advised {
    private final String text;
    private final transient Optional<Remedy> remedy;

    public IoFailure(String text, Remedy remedy) {
      this(text, remedy, null);
    }

    public IoFailure(String text, Remedy remedy, @Nullable Throwable cause) {
      this(text, Optional.of(remedy), cause);
    }

    protected IoFailure(String text, Optional<Remedy> remedy, @Nullable Throwable cause) {
      super(remedy.map(command -> command.after(text)).orElse(text), cause);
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
