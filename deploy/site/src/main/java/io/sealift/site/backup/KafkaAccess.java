package io.sealift.site.backup;

import io.sealift.client.report.CommandFailure;
import io.sealift.kafka.KafkaSettings;
import java.io.Closeable;
import java.io.IOException;

/** Leads to the Kafka that holds the journal. */
@FunctionalInterface
interface KafkaAccess {
  /** The purpose of a connection. */
  enum Use {
    BACK_UP,
    RESTORE,
    REPLACE
  }

  /** Kafka is available until this is closed. */
  record Connection(KafkaSettings settings, Closeable end) implements Closeable {
    static Connection to(KafkaSettings settings) {
      return new Connection(settings, () -> {});
    }

    @Override
    public void close() throws IOException {
      end.close();
    }
  }

  Connection open(Use use) throws IOException, CommandFailure;
}
