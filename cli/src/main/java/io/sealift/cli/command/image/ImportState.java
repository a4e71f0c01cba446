package io.sealift.cli.command.image;

import io.sealift.api.ImportRequest;
import io.sealift.cli.terminal.ProgramName;
import io.sealift.client.ApiClient;
import io.sealift.client.ApiJson;
import io.sealift.client.RestFailure;
import io.sealift.digest.ImageDigest;
import io.sealift.file.AtomicFile;
import io.sealift.file.CompanionFile;
import io.sealift.file.Directories;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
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
  /**
   * The content of the file.
   *
   * @param digest of the disks, so that a change is noticed
   */
  private record Saved(
      String requestToken,
      String digest,
      Optional<ImportRequest> request,
      Optional<String> jobId) {}

  private final Optional<Path> file;
  private Saved state;
  private final boolean resumed;
  private final Optional<String> outdatedJob;

  private ImportState(
      Optional<Path> file, Saved state, boolean resumed, Optional<String> outdatedJob) {
    this.file = file;
    this.state = state;
    this.resumed = resumed;
    this.outdatedJob = outdatedJob;
  }

  /** The state for a token that the user keeps. It needs no file. */
  static ImportState ofToken(String token) {
    Saved state = new Saved(token, "", Optional.empty(), Optional.empty());
    return new ImportState(Optional.empty(), state, true, Optional.empty());
  }

  /** Whether an earlier run of the same command has left its state. */
  static boolean exists(Path image, ImportRequest typed) throws IOException {
    return fileOf(image, typed).filter(Files::isRegularFile).isPresent();
  }

  /** A block device, standard input or a read-only directory has no place for the file. */
  private static Optional<Path> fileOf(Path image, ImportRequest typed) throws IOException {
    return Files.isRegularFile(image) && Files.isWritable(Directories.of(image))
        ? Optional.of(
            CompanionFile.of(
                image, ".sealift-%08x".formatted(Arrays.hashCode(ApiJson.encode(typed)))))
        : Optional.empty();
  }

  /**
   * The state of an earlier run, or a new one if the disk images have changed.
   *
   * @param typed the request with the names that the user typed
   */
  static ImportState of(Path image, ImportRequest typed, ImageDigest digest) throws IOException {
    Optional<Path> file = fileOf(image, typed);
    if (file.isEmpty()) {
      return new ImportState(file, newState(""), false, Optional.empty());
    }
    Optional<Saved> earlier = read(file.get());
    if (earlier.isPresent() && earlier.get().digest().equals(digest.value())) {
      return new ImportState(file, earlier.get(), true, Optional.empty());
    }
    return new ImportState(file, newState(digest.value()), false, earlier.flatMap(Saved::jobId));
  }

  private static Saved newState(String digest) {
    return new Saved("import-" + UUID.randomUUID(), digest, Optional.empty(), Optional.empty());
  }

  private static Optional<Saved> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      return Optional.of(ApiJson.decode(Files.readAllBytes(file), Saved.class));
    } catch (IOException e) {
      // Not a state file, or that of another user.
      return Optional.empty();
    }
  }

  String token() {
    return state.requestToken();
  }

  /** The request that an earlier run sent. A repeated request must be the same. */
  Optional<ImportRequest> request() {
    return state.request();
  }

  /**
   * Ends the job of an earlier run if it must not be continued. Returns the state to go on with.
   */
  ImportState current(ApiClient client, Path image, Consumer<String> notes, ProgramName program)
      throws IOException, InterruptedException {
    if (outdatedJob.isPresent()) {
      notes.accept(
          "%s has changed since job %s: %s"
              .formatted(
                  image,
                  outdatedJob.get(),
                  new ImportJob(client, outdatedJob.get(), program).cancel()));
    }
    Optional<ImportJob> job = resumedJob().map(id -> new ImportJob(client, id, program));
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
    return resumed ? state.jobId() : Optional.empty();
  }

  /** The state for a new import of the same files. */
  ImportState renewed() {
    return new ImportState(file, newState(state.digest()), false, Optional.empty());
  }

  /**
   * Writes the state: before the import starts, and again when its job is known.
   *
   * @param request the request without its token
   * @return whether the file was written, so that the same command can continue
   */
  boolean write(ImportRequest request, Optional<String> jobId) throws IOException {
    if (file.isEmpty()) {
      return false;
    }
    state = new Saved(token(), state.digest(), Optional.of(request), jobId.or(state::jobId));
    try {
      AtomicFile.writePrivate(file.get(), ApiJson.encode(state));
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
    if (!resumed || (state.jobId().isEmpty() && refusal.isAboutContent())) {
      delete();
    }
  }

  /**
   * Deletes the file after the end of the import. The next import compares its disks with the
   * newest version.
   */
  void delete() throws IOException {
    // A file that cannot be read continues no import, and may belong to another user.
    if (file.filter(Files::isReadable).isPresent()) {
      Files.deleteIfExists(file.get());
    }
  }
}
