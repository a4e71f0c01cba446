package io.sealift.client;

import io.sealift.api.Remedy;
import io.sealift.client.report.Advised;
import java.io.IOException;
import java.util.Optional;

/**
 * No coordinator has dealt with a request: there was no trusted connection, it broke, a proxy found
 * no coordinator, or the coordinator has no Kafka. So it says nothing about rights or objects.
 */
public final class NoCoordinatorException extends IOException implements Advised {
  private static final long serialVersionUID = 1;

  private final String text;
  private final transient Optional<Remedy> remedy;

  NoCoordinatorException(String text, Optional<Remedy> remedy, IOException cause) {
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
