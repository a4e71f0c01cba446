package io.sealift.system.simulation.recovery;

import io.sealift.app.restore.JournalRestorer;
import io.sealift.app.restore.part.RestoreContext;
import io.sealift.app.restore.part.RestoreReport;
import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.runtime.file.Directories;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * All files of the head office's machine: those of Kafka, of the coordinators and of its own
 * region.
 */
final class HeadOfficeDisk {
  private final SimulatedCluster cluster;
  private final Path copy;
  private Optional<MemoryBroker.Content> copiedTopics = Optional.empty();

  @CommandLine.Command
  private static final class Output {
    @CommandLine.Mixin CommandOutput commandOutput = new CommandOutput();
  }

  HeadOfficeDisk(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.copy = cluster.directory().resolve("old-files");
  }

  List<SimulatedSite> localSites() {
    return cluster.sites().stream()
        .filter(site -> site.machine().equals(cluster.broker().machine()))
        .toList();
  }

  CoordinatorDataDirectory files() {
    return new CoordinatorDataDirectory(cluster.office().dataDirectory());
  }

  void powerOff() {
    cluster.office().kill();
    localSites().forEach(SimulatedSite::kill);
    // The killed threads must unwind before their files change.
    cluster.run(Duration.ofSeconds(1));
  }

  void powerOn() {
    cluster.office().start();
    localSites().forEach(SimulatedSite::start);
  }

  void erase(boolean keepsImages) throws IOException {
    cluster.broker().replace(MemoryBroker.Content.empty());
    cluster.broker().setDown(false);
    Directories.delete(files().directory());
    for (SimulatedSite site : localSites()) {
      Directories.delete(site.keyDirectory());
      if (!keepsImages) {
        Directories.delete(site.storeDirectory());
        Directories.create(site.storeDirectory());
      }
    }
  }

  /** Deletes Kafka's files, and the coordinator's record of how far its journal had come. */
  void eraseJournal() throws IOException {
    cluster.broker().replace(MemoryBroker.Content.empty());
    Files.deleteIfExists(files().journalMark());
  }

  /** Runs the parts of {@code sealift restore} for the journal and the key rings. */
  void restore(VerifiedHeadOfficeBackup backup) throws InterruptedException {
    var printed = new StringWriter();
    var output = new Output();
    var command = new CommandLine(output).setOut(new PrintWriter(printed));
    var context =
        new RestoreContext(
            backup,
            false,
            cluster.broker().time(),
            new RestoreReport(output.commandOutput, command.getOut()));
    try {
      new JournalRestorer(
              files(),
              (short) 1,
              replace -> new JournalRestorer.Connection(cluster.office().journal(), () -> {}))
          .restore(context);
      for (SimulatedSite site : localSites()) {
        JoinedMachines.keyRingRestorer(site).restore(context);
      }
    } catch (IOException | CommandFailure e) {
      throw new AssertionError("the restore failed after this output: " + printed, e);
    }
  }

  /** Copies all files at one instant, as a snapshot of a VM's disk does. */
  void takeCopy() throws IOException {
    Directories.delete(copy);
    for (Path directory : directories()) {
      copyTree(directory, copyOf(directory));
    }
    copiedTopics = Optional.of(cluster.broker().save());
  }

  boolean hasCopy() {
    return copiedTopics.isPresent();
  }

  void putCopyBack() throws IOException {
    for (Path directory : directories()) {
      Directories.delete(directory);
      copyTree(copyOf(directory), directory);
    }
    cluster.broker().replace(copiedTopics.orElseThrow());
    copiedTopics = Optional.empty();
  }

  private List<Path> directories() {
    return Stream.concat(
            Stream.of(files().directory()), localSites().stream().map(SimulatedSite::directory))
        .toList();
  }

  private Path copyOf(Path directory) {
    return copy.resolve(cluster.directory().relativize(directory));
  }

  private static void copyTree(Path from, Path to) throws IOException {
    Files.createDirectories(Directories.parentOf(to));
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }
}
