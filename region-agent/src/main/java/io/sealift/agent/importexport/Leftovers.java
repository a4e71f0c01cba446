package io.sealift.agent.importexport;

import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.FileStore;
import io.sealift.agent.store.file.StoreLock;
import io.sealift.copy.AgentId;
import io.sealift.copy.IdFormat;
import io.sealift.file.AtomicFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes files that dead agents left behind: scratch files, and the incomplete files of exports.
 *
 * <p>Each agent has a folder named by its id. The folder holds one note per running export, with
 * the path of the incomplete file. So nothing has to be searched for among the users' files.
 */
public final class Leftovers {
  private static final Logger LOGGER = LoggerFactory.getLogger(Leftovers.class);
  private static final String NOTE = ".export";
  private static final String DEAD = ".dead-";
  private final Path store;
  private final Path folders;
  private final BucketFiles exports;

  Leftovers(Path store, BucketFiles exports) {
    this.store = store;
    this.folders = FileStore.scratch(store);
    this.exports = exports;
  }

  /** Deletes this agent's own leftovers before it starts. */
  Scratch begin(AgentId agent) throws IOException {
    Path folder = folders.resolve(agent.value());
    if (Files.exists(folder)) {
      delete(folder);
    }
    return new Scratch(folder);
  }

  /**
   * Records that an export has started. Close the note when the export's file is complete or
   * deleted.
   */
  static ScratchFile note(Scratch scratch, String mark, Path part) throws IOException {
    ScratchFile note = scratch.file(mark + NOTE);
    AtomicFile.writePrivate(note.path(), part.toString());
    return note;
  }

  /** Deletes the files that dead agents left. Errors are logged, and the next sweep tries again. */
  public void sweep() {
    try (DirectoryStream<Path> all = Files.newDirectoryStream(folders)) {
      all.forEach(this::sweep);
    } catch (IOException e) {
      logFailure(e);
    }
  }

  /** A foreign or damaged entry must not prevent the sweep of the others. */
  private void sweep(Path folder) {
    String name = folder.getFileName().toString();
    try {
      if (name.startsWith(DEAD)) {
        delete(folder);
      } else if (name.matches(IdFormat.NAME)) {
        sweep(folder, new AgentId(name));
      }
    } catch (IOException | StoreException | IllegalArgumentException e) {
      logFailure(e);
    }
  }

  private static void logFailure(Exception cause) {
    LOGGER.atWarn().setCause(cause).log("leftovers of dead agents cannot be deleted");
  }

  private void sweep(Path folder, AgentId agent) throws IOException, StoreException {
    Path dead = folder.resolveSibling(DEAD + UUID.randomUUID());
    Optional<StoreLock> lock = StoreLock.ofDead(store, agent);
    if (lock.isPresent()) {
      // Rename first, because that is quick: an agent with this id cannot start while the lock is
      // held.
      try (StoreLock held = lock.get()) {
        LOGGER.atInfo().addKeyValue("agentId", held.agentId()).log("dead agent has left files");
        Files.move(folder, dead);
      }
      delete(dead);
    }
  }

  private void delete(Path folder) throws IOException {
    if (Files.isSymbolicLink(folder)) {
      // No agent made it, so its target has no leftovers.
      Files.deleteIfExists(folder);
      return;
    }
    try (DirectoryStream<Path> left = Files.newDirectoryStream(folder)) {
      for (Path file : left) {
        if (file.getFileName().toString().endsWith(NOTE)) {
          exports.deletePart(Path.of(Files.readString(file)));
        }
        Files.deleteIfExists(file);
      }
    } catch (NoSuchFileException e) {
      return; // Another agent was faster.
    }
    Files.deleteIfExists(folder);
  }
}
