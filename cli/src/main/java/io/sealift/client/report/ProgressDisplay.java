package io.sealift.client.report;

/**
 * Shows the progress of several tasks, such as the targets of a copy. A task appears with its first
 * report.
 */
public interface ProgressDisplay extends AutoCloseable {
  ProgressDisplay SILENT =
      new ProgressDisplay() {
        @Override
        public void report(String task, String state, long bytesDone, long bytesTotal) {}

        @Override
        public void close() {}
      };

  /**
   * Reports the progress of a task.
   *
   * @param state the task's state as the API names it, such as {@code CREATING}
   * @param bytesTotal 0 if not known yet
   */
  void report(String task, String state, long bytesDone, long bytesTotal);

  /**
   * Reports many tasks as one text. Unlike a new state, a new text adds no line to a log before one
   * is due.
   */
  default void summarize(String task, String text) {
    report(task, text, 0, 0);
  }

  /**
   * Removes a task's progress line from the terminal until its next report. Has no effect on output
   * to a log.
   */
  default void remove(String task) {}

  /**
   * Runs {@code printAction}, which prints other messages, without garbling the progress display.
   */
  default void printAbove(Runnable printAction) {
    printAction.run();
  }

  @Override
  void close();
}
