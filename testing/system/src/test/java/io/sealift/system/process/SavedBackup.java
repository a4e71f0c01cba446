package io.sealift.system.process;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A backup of the head office and its recovery key, in files that outlive the cluster. */
public record SavedBackup(Path file, Path key) {
  /** Makes a backup now, in a cluster whose recovery key nobody has taken yet. */
  public static SavedBackup withFirstKey(Terminal administrator, Path work) throws IOException {
    return create(administrator, firstKey(administrator), work);
  }

  /** Returns the content of the file in which the coordinator has put the recovery key. */
  public static String firstKey(Terminal administrator) {
    return Awaitility.await("the coordinator's recovery key")
        .atMost(SealiftProcess.TIMEOUT)
        .ignoreExceptions()
        .until(
            () ->
                Files.readString(
                    Path.of(
                        administrator
                            .runHere("status", "--json")
                            .result()
                            .requiredAt("/backups/recoveryKeyFile")
                            .asText())),
            text -> !text.isEmpty());
  }

  /**
   * Makes a backup now.
   *
   * @param output of the command that has printed the {@link RecoveryKey}
   */
  public static SavedBackup create(Terminal administrator, String output, Path work)
      throws IOException {
    // It fails until each agent has reported its key ring.
    JsonNode made =
        Awaitility.await("a backup of all machines")
            .atMost(SealiftProcess.TIMEOUT)
            .until(
                () -> administrator.runHere("backup", "create", "--json"),
                ended -> ended.exitCode() == 0)
            .json();
    Path directory = Files.createTempDirectory(work, "backup");
    return new SavedBackup(
        Files.copy(
            Path.of(made.requiredAt("/machines/0/file").asText()),
            directory.resolve("head-office.backup")),
        Files.writeString(
            directory.resolve("recovery.key"), RecoveryKey.findIn(output).orElseThrow().text()));
  }

  /** Returns the words of the command that restores it. */
  public String[] restore(String... options) {
    List<String> usual = List.of("restore", file.toString(), "--recovery-key", key.toString());
    return Stream.concat(usual.stream(), Stream.of(options)).toArray(String[]::new);
  }
}
