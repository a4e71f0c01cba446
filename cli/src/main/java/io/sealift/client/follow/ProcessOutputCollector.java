package io.sealift.client.follow;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects the text of a program's pipe on its own thread. */
final class ProcessOutputCollector {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProcessOutputCollector.class);

  /** Caps the captured output. Even a large cloud's image list has only a few MiB. */
  private static final int MAX_BYTES = 64 << 20;

  /**
   * How long to keep reading after the program exits. A surviving child process may never close the
   * pipe.
   */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final Thread reader;

  ProcessOutputCollector(InputStream pipe) {
    this.reader = new Thread(() -> read(pipe), "program-output");
    reader.setDaemon(true);
    reader.start();
  }

  private void read(InputStream pipe) {
    byte[] buffer = new byte[8192];
    try (pipe) {
      for (int count = pipe.read(buffer); count >= 0; count = pipe.read(buffer)) {
        bytes.write(buffer, 0, Math.min(count, MAX_BYTES - bytes.size()));
      }
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("the output of a program has ended early");
    }
  }

  /** Returns the text, once the program has ended. */
  String awaitOutput() throws InterruptedException {
    reader.join(DRAIN_TIMEOUT.toMillis());
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
