package io.sealift.client.report;

/**
 * Shows the progress of several tasks, such as the targets of a copy. A task appears with its first
 * report.
 */
public interface ProgressDisplay extends AutoCloseable {
  ProgressDisplay SILENT =
      new ProgressDisplay() {
        @Override
        public void report(String work, String state, long bytesDone, long bytesTotal) {}

        @Override
        public void close() {}
      };

  /**
   * Reports the progress of a task.
   *
   * @param state as the API has it, as {@code CREATING}
   * @param bytesTotal 0 if not known yet
   */
  void report(String work, String state, long bytesDone, long bytesTotal);

  /** Takes a task off the screen, until its next report. A log keeps its lines. */
  default void remove(String work) {}

  /** Prints other lines between two reports. */
  default void note(Runnable printing) {
    printing.run();
  }

  @Override
  void close();
}
