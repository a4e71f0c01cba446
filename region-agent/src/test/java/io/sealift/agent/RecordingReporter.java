package io.sealift.agent;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.Reporter;
import io.sealift.protocol.message.ReportMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Keeps what was reported. Safe for use by many threads. */
public final class RecordingReporter implements Reporter {
  private final List<ReportMessage> hints = new ArrayList<>();
  private final List<ReportMessage> published = new ArrayList<>();
  private boolean losesNext;

  @Override
  public synchronized void sendBestEffort(ReportMessage message) {
    hints.add(message);
  }

  @Override
  public synchronized void publish(ReportMessage message) throws ReportFailedException {
    if (losesNext) {
      losesNext = false;
      throw new ReportFailedException("the report is lost", new IOException("no broker"));
    }
    published.add(message);
  }

  synchronized void loseNext() {
    losesNext = true;
  }

  synchronized <T extends ReportMessage> List<T> hints(Class<T> type) {
    return hints.stream().filter(type::isInstance).map(type::cast).toList();
  }

  public synchronized <T extends ReportMessage> List<T> published(Class<T> type) {
    return published.stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** The last published message. */
  synchronized ReportMessage last() {
    return published.getLast();
  }
}
