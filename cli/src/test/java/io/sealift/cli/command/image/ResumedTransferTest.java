package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transfers that are interrupted, paused, cancelled or started twice, and files that change. */
@Tag("gate")
class ResumedTransferTest extends WithTransfers {
  @Test
  void anInterruptedImportGoesOnAndKeepsNoFileBesideItsDisk() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    CliRun broken = importing(system, "--connections", "1");
    assertThat(broken.exitCode()).isEqualTo(130);
    assertThat(broken.err().lines())
        .containsExactly(
            "sealift: interrupted",
            "sealift: to continue: sealift image import --json --region a --name golden %s --connections 1"
                .formatted(system));
    assertThat(imports()).containsExactly("RUNNING");
    assertThat(leftOf(system)).isEmpty();
    int before = agent.received.get();
    agent.fault = n -> 0;

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(imports()).hasSize(1);
    assertThat(before).isEqualTo(3 * BLOCK);
    assertThat(agent.received.get()).isEqualTo(8 * BLOCK);
    assertThat(stored(run.json().path("imageId").asText(), 0))
        .isEqualTo(Files.readAllBytes(system));
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void anImportGoesOnAfterItsOlderVersionWasDeletedAndWithTheIdOfItsKey() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17);
    String older = imported("web");
    String keyId = json("key create mine --region a").get("keyId").asText();
    interruptAt(3);
    String[] options = {"--base", "web", "--key", "mine", "--connections", "1"};
    assertThat(importing(system, options).exitCode()).isEqualTo(130);
    agent.fault = n -> 0;
    json("image delete " + older);

    CliRun run = importing(system, "--base", "web", "--key", keyId);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(imports()).containsExactly("SUCCEEDED", "SUCCEEDED");
    assertThat(json("image show golden").get("keyId").asText()).isEqualTo(keyId);
  }

  @ParameterizedTest
  @ValueSource(strings = {"web", "m-0123456789abcdefghij"})
  void anImportThatGoesOnSaysThatItsOlderVersionIsGone(String base) throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4);
    interruptAt(1);
    importing(system, "--connections", "1");
    agent.fault = n -> 0;

    CliRun run = run("image import --region a --name golden --base %s %s".formatted(base, system));

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.err().lines())
        .contains("continuing golden:1")
        .filteredOn(line -> line.contains("--base"))
        .containsExactly(
            "--base: region a has no single image \"%s\"; Sealift chooses the most similar one"
                .formatted(base));
    assertThat(imports()).containsExactly("SUCCEEDED");
  }

  /** Nothing is unfinished, so the name is a mistake. */
  @Test
  void aNewImportNeedsTheOlderVersionThatItNames() throws IOException {

    CliRun run = importing(disk("system.raw", 1 << 20, 0), "--base", "web");

    assertThat(run.exitCode()).isEqualTo(3);
    assertThat(imports()).isEmpty();
  }

  @Test
  void anImportNeverMixesTwoStatesOfAFileWithTheSameTime() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    importing(system, "--connections", "1");
    agent.fault = n -> 0;
    FileTime before = Files.getLastModifiedTime(system);
    change(system, 5);
    Files.setLastModifiedTime(system, before);

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(stored("golden:2", 0)).isEqualTo(Files.readAllBytes(system));
  }

  @Test
  void anImportWithAnotherLabelWaitsForTheOneThatRuns() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4);
    interruptAt(1);
    importing(system, "--connections", "1");
    agent.fault = n -> 0;
    AtomicBoolean isContinued = new AtomicBoolean();
    proxy.before(
        "GET /v1/jobs/.*",
        look -> {
          if (!isContinued.getAndSet(true)) {
            importing(system);
          }
        });

    CliRun run = run("image import --region a --name golden --label b2 " + system);

    assertEnded(run, 0, "golden:1 is up to date, and does not get the new label");
    assertThat(run.err()).containsPattern("waiting while job j-\\w+ imports the same disks");
    assertThat(imports()).containsExactly("SUCCEEDED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anImportOfAFileThatChangedSinceStartsAnewAndSaysHowToEndTheOldOne(boolean grown)
      throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    interruptAt(4);
    importing(system, "--connections", "1");
    agent.fault = n -> 0;

    if (grown) {
      append(system);
    } else {
      change(system, 5);
    }

    CliRun run = run("image import --region a --name golden " + system);

    assertEnded(
        run, 0, "the import of golden:1 is unfinished, too; if nobody continues it: sealift job");
    json(run.err().replaceFirst("(?s).*continues it: sealift ([^\n]*).*", "$1"));
    assertThat(imports()).containsExactly("SUCCEEDED", "CANCELLED");
    assertThat(stored("golden:2", 0)).isEqualTo(Files.readAllBytes(system));
  }

  /** An import ends by itself if it is not continued for a day. */
  @Test
  void anImportWhoseJobHasEndedMeanwhileStartsAnew() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    interruptAt(2);
    assertThat(importing(system, "--connections", "1").exitCode()).isEqualTo(130);
    agent.fault = n -> 0;
    cancelImport();

    CliRun run = importing(system);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(stored(run.json().path("imageId").asText(), 0))
        .isEqualTo(Files.readAllBytes(system));
    assertThat(leftOf(system)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 403, 404})
  void anImportThatNeverStartedLeavesNothingAndCanBeRepeated(int status) throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    proxy.refuse("POST /v1/imports", status, 1);

    assertThat(importing(system).exitCode()).isNotZero();

    assertThat(leftOf(system)).isEmpty();
    assertThat(importing(system).exitCode()).isZero();
    assertThat(imports()).containsExactly("SUCCEEDED");
  }

  @Test
  void aFileThatChangesIsRefusedAndNotCompleted() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    agent.fault =
        n -> {
          if (n == 2) {
            append(system);
          }
          return 0;
        };

    CliRun run = importing(system, "--connections", "1");

    assertEnded(run, 1, "changed during the import; the import was cancelled");
    assertThat(leftOf(system)).isEmpty();
    assertThat(imports()).containsExactly("CANCELLED");
  }

  @Test
  void aClientWhoseFileChangesDoesNotCancelTheImportThatItHasJoined() throws IOException {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8, 12);
    Path other = Files.copy(system, directory.resolve("other-machine.raw"));
    AtomicReference<CliRun> joiner = new AtomicReference<>();
    agent.fault =
        n -> {
          if (n == 1) {
            joiner.set(importing(other, "--connections", "1"));
          } else if (n == 2) {
            append(other);
          }
          return 0;
        };

    CliRun first = importing(system, "--connections", "1");

    assertEnded(
        Objects.requireNonNull(joiner.get()),
        1,
        "changed during the import; if nobody continues the import: ");
    assertThat(first.exitCode()).as(first.err()).isZero();
    assertThat(stored("golden:1", 0)).isEqualTo(Files.readAllBytes(system));
  }

  @Test
  void anImportThatIsPausedGoesOnWhenItsJobDoes() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13);
    agent.fault =
        n -> {
          if (n == 2) {
            String job = json("job list").findValue("jobId").asText();
            json("job pause " + job);
            proxy.before(
                "GET /v1/jobs/" + job,
                look -> {
                  if (look == 3) {
                    json("job resume " + job);
                  }
                });
          }
          return n == 2 ? 409 : 0;
        };

    CliRun run = importing(system, "--connections", "1");

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(imports()).containsExactly("SUCCEEDED");
    assertThat(stored("golden:1", 0)).isEqualTo(Files.readAllBytes(system));
  }

  @Test
  void anImportThatIsCancelledBeforeItIsCompleteEnds() throws IOException {
    proxy.before("POST .*/complete", number -> cancelImport());

    assertThat(importing(disk("system.raw", 1 << 20, 0)).exitCode()).isEqualTo(5);
  }

  @Test
  void anImportThatIsCancelledWhileItSendsLeavesNothingBehind() throws IOException {
    agent.fault =
        n -> {
          cancelImport();
          return 409;
        };

    Path system = disk("system.raw", 1 << 20, 0);

    CliRun run = importing(system);

    assertEnded(run, 5, "import cancelled");
    assertThat(leftOf(system)).isEmpty();
  }

  @Test
  void anInterruptedExportFetchesOnlyWhatIsMissing() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    importing(system);
    Path output = directory.resolve("out.raw");
    int afterImport = agent.requests.get();
    interruptAt(afterImport + 4);
    CliRun broken = exporting("golden:1", output, "--connections", "1");
    assertEnded(broken, 130, "to continue: sealift image export --json golden:1 --region a");
    assertThat(output).doesNotExist();
    agent.fault = n -> 0;

    CliRun run = exporting("golden:1", output);

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.json().path("receivedBytes").asLong()).isEqualTo(5 * BLOCK);
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
  }

  @Test
  void anInterruptedExportOntoAnOlderFileStillReceivesOnlyTheDifference() throws IOException {
    Path system = disk("system.raw", 2 << 20, 0, 5, 9, 13, 17, 21, 25, 29);
    Path output = Files.copy(system, directory.resolve("out.raw"));
    for (int block : new int[] {5, 17, 29}) {
      change(system, block);
    }
    importing(system);
    interruptAt(agent.requests.get() + 4);
    String[] options = {"--force", "--connections", "1"};
    assertThat(exporting("golden:1", output, options).exitCode()).isEqualTo(130);
    assertThat(Files.mismatch(system, output)).isPositive();
    agent.fault = n -> 0;

    CliRun run = exporting("golden:1", output, options);

    assertThat(run.exitCode()).as(run.err()).isZero();
    // The first run received block 5.
    assertThat(run.json().path("receivedBytes").asLong()).isEqualTo(2 * BLOCK);
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
  }

  @Test
  void aSecondExportToTheSameFileIsRefused() throws Exception {
    Path system = disk("system.raw", 1 << 20, 0, 4, 8);
    importing(system);
    Path output = directory.resolve("out.raw");
    int afterImport = agent.requests.get();
    AtomicReference<CliRun> second = new AtomicReference<>();
    agent.fault =
        n -> {
          if (n == afterImport + 2) {
            second.set(exporting("golden:1", output));
          }
          return 0;
        };

    CliRun first = exporting("golden:1", output, "--connections", "1");

    CliRun refused = Objects.requireNonNull(second.get());
    assertThat(refused.exitCode()).isEqualTo(4);
    assertThat(refused.err()).contains("another export is writing " + output + ".part");
    assertThat(first.exitCode()).as(first.err()).isZero();
    assertThat(Files.mismatch(system, output)).isEqualTo(-1);
    assertThat(leftOf(output)).isEmpty();
  }

  private static void append(Path file) {
    try (RandomAccessFile disk = new RandomAccessFile(file.toFile(), "rw")) {
      disk.seek(disk.length());
      disk.write(1);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
