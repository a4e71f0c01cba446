package io.sealift.system.harness;

import java.io.IOException;
import java.io.UncheckedIOException;

/** Turns an I/O error or an interruption into an unchecked exception, which fails the test. */
public final class Unchecked {
  private Unchecked() {}

  public interface Call<T> {
    T call() throws IOException, InterruptedException;
  }

  public interface Action {
    void run() throws IOException;
  }

  public static <T> T get(Call<T> call) {
    try {
      return call.call();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  public static void run(Action action) {
    try {
      action.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
