package io.sealift.cli.journal;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.cli.init.KafkaOptions;
import io.sealift.cli.terminal.CommandFailure;
import io.sealift.cli.terminal.ExitCode;
import io.sealift.cli.terminal.GracefulStop;
import io.sealift.cli.terminal.Printout;
import io.sealift.coordinator.backup.JournalBackup;
import io.sealift.coordinator.backup.JournalRestore;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code journal backup} and {@code journal restore}. */
@Command
public final class JournalCommand implements Callable<Integer> {
  /** Whether records are written to the file, or read from it. */
  public enum Direction {
    BACKUP("wrote %d records to %s"),
    RESTORE("restored %d records from %s");

    private final String done;

    Direction(String done) {
      this.done = done;
    }
  }

  private final Direction direction;

  @Parameters(paramLabel = "FILE", description = "The backup.")
  private Path file = Path.of("");

  @Mixin private KafkaOptions options = new KafkaOptions();

  @Mixin private Printout printout = new Printout();

  /** Creates a command that writes or reads a backup. */
  public JournalCommand(Direction direction) {
    this.direction = direction;
  }

  @Override
  @SuppressWarnings("try") // The stop only has to be open.
  public Integer call() throws IOException, InterruptedException, CommandFailure {
    long records;

    try (GracefulStop stop = GracefulStop.ofThisThread()) {
      if (direction == Direction.BACKUP) {
        records = new JournalBackup(options.kafka()).write(file);
      } else {
        records = new JournalRestore(options.kafka()).read(file);
      }
    }
    ObjectNode result =
        StrictJson.mapper().createObjectNode().put("records", records).put("file", file.toString());
    printout.line(direction.done.formatted(records, file));
    printout.result(result);
    return ExitCode.DONE.value();
  }
}
