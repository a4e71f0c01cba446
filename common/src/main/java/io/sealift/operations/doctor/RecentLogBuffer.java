package io.sealift.operations.doctor;

import io.sealift.protocol.message.AgentMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last lines of this process's log. They are in memory, so they need no disk. Thread-safe. */
public final class RecentLogBuffer {
  public static final RecentLogBuffer INSTANCE = new RecentLogBuffer();

  /**
   * The length at which a stored log line is truncated. The cut could leave half a secret, which
   * redaction would not recognize. A diagnosis shows a much shorter start of each line, so that
   * half never appears in it.
   */
  private static final int MAX_CHARACTERS = 4_000;

  private final Deque<String> lines = new ArrayDeque<>();

  public synchronized void add(String line) {
    if (lines.size() == AgentMessage.SiteDiagnosed.MAX_LINES) {
      lines.removeFirst();
    }
    lines.addLast(line.substring(0, Math.min(line.length(), MAX_CHARACTERS)));
  }

  /**
   * Returns the lines, the oldest first. They must pass a {@link SecretRedactor} before they leave
   * the process.
   */
  public synchronized List<String> lines() {
    return List.copyOf(lines);
  }
}
