package io.sealift.cli.command.image;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.client.ApiClient;
import io.sealift.client.RestFailure;
import io.sealift.client.disk.DiskFile;
import io.sealift.file.AtomicFile;
import io.sealift.file.CompanionFile;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The request and the job of an unfinished import, in a small file beside the disk image. With it,
 * the same command continues the import, even if a name in the command means another object by now.
 * Each command has its own file, so that one disk image can be imported into several regions at the
 * same time.
 */
final class ImportState {
  private static final String TOKEN = "requestToken";
  private static final String FILES = "files";
  private static final String REQUEST = "request";
  private static final String JOB = "jobId";

  private final Optional<Path> file;
  private final ObjectNode state;
  private final boolean resumed;
  private final Optional<String> outdatedJob;

  private ImportState(
      Optional<Path> file, ObjectNode state, boolean resumed, Optional<String> outdatedJob) {
    this.file = file;
    this.state = state;
    this.resumed = resumed;
    this.outdatedJob = outdatedJob;
  }

  /** The state for a token that the user keeps. It needs no file. */
  static ImportState ofToken(String token) {
    ObjectNode state = StrictJson.mapper().createObjectNode().put(TOKEN, token);
    return new ImportState(Optional.empty(), state, true, Optional.empty());
  }

  /** Whether an earlier run of the same command has left its state. */
  static boolean exists(Path image, ObjectNode typed) {
    return fileOf(image, typed).filter(Files::isRegularFile).isPresent();
  }

  /** A block device or standard input has no place for a file beside it. */
  private static Optional<Path> fileOf(Path image, ObjectNode typed) {
    return Files.isRegularFile(image)
        ? Optional.of(
            CompanionFile.of(image, ".sealift-%08x".formatted(typed.toString().hashCode())))
        : Optional.empty();
  }

  /**
   * The state of an earlier run, or a new one if the disk images have changed.
   *
   * @param typed the request with the names that the user typed
   */
  static ImportState of(Path image, ObjectNode typed, List<DiskFile.Identity> files)
      throws IOException {
    Optional<Path> file = fileOf(image, typed);
    if (file.isEmpty()) {
      return new ImportState(file, newState(), false, Optional.empty());
    }
    JsonNode earlier = read(file.get());
    if (earlier.path(FILES).asText().equals(files.toString())
        && earlier.hasNonNull(TOKEN)
        && earlier.path(REQUEST).isObject()) {
      return new ImportState(file, earlier.deepCopy(), true, Optional.empty());
    }
    ObjectNode state = newState().put(FILES, files.toString());
    return new ImportState(
        file, state, false, Optional.ofNullable(earlier.get(JOB)).map(JsonNode::asText));
  }

  private static ObjectNode newState() {
    return StrictJson.mapper().createObjectNode().put(TOKEN, "import-" + UUID.randomUUID());
  }

  private static JsonNode read(Path file) throws IOException {
    if (Files.isRegularFile(file)) {
      try {
        JsonNode state = StrictJson.mapper().readTree(Files.readAllBytes(file));
        if (state.isObject()) {
          return state;
        }
      } catch (JsonProcessingException e) {
        // Not a state file: replace it.
      }
    }
    return StrictJson.mapper().createObjectNode();
  }

  /** The request token of the import. */
  String token() {
    return state.path(TOKEN).asText();
  }

  /** The request that an earlier run sent. A repeated request must be the same. */
  Optional<JsonNode> request() {
    return Optional.ofNullable(state.get(REQUEST));
  }

  /**
   * Ends the job of an earlier run if it must not be continued. Returns the state to go on with.
   */
  ImportState current(ApiClient client, Path image, Consumer<String> notes)
      throws IOException, InterruptedException {
    if (outdatedJob.isPresent()) {
      notes.accept(
          "%s has changed since job %s: %s"
              .formatted(
                  image, outdatedJob.get(), new ImportJob(client, outdatedJob.get()).cancel()));
    }
    Optional<ImportJob> job = resumedJob().map(id -> new ImportJob(client, id));
    if (job.isPresent() && job.get().isOvertaken()) {
      notes.accept(
          "a newer version was imported since job %s: %s, and starts again"
              .formatted(resumedJob().orElseThrow(), job.get().cancel()));
      return renewed();
    }
    if (job.isPresent() && job.get().hasFailed()) {
      notes.accept(
          "job %s has ended: the import starts again".formatted(resumedJob().orElseThrow()));
      return renewed();
    }
    return this;
  }

  /** The job of an earlier run that this run continues. */
  private Optional<String> resumedJob() {
    return resumed ? Optional.ofNullable(state.get(JOB)).map(JsonNode::asText) : Optional.empty();
  }

  /** The state for a new import of the same files. */
  ImportState renewed() {
    ObjectNode fresh = newState().put(FILES, state.path(FILES).asText());
    return new ImportState(file, fresh, false, Optional.empty());
  }

  /**
   * Writes the state: before the import starts, and again when its job is known.
   *
   * @param request the request without its token
   * @return whether the file was written, so that the same command can continue
   */
  boolean write(JsonNode request, Optional<String> jobId) throws IOException {
    if (file.isEmpty()) {
      return false;
    }
    state.set(REQUEST, request);
    jobId.ifPresent(id -> state.put(JOB, id));
    try {
      AtomicFile.writePrivate(file.get(), StrictJson.mapper().writeValueAsBytes(state));
      return true;
    } catch (FileSystemException e) {
      return false;
    }
  }

  /**
   * Deletes the file after a refusal, unless an earlier run may have started the job. The next run
   * looks up the names again.
   */
  void withdraw(RestFailure refusal) throws IOException {
    if (!resumed || (!state.hasNonNull(JOB) && refusal.isAboutContent())) {
      delete();
    }
  }

  /**
   * Deletes the file after the end of the import. The next import compares its disks with the
   * newest version.
   */
  void delete() throws IOException {
    if (file.isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }
}
