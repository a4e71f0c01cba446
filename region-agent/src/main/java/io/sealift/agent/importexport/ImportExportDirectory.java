package io.sealift.agent.importexport;

import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.AccountId;
import io.sealift.copy.AgentId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.QemuImg;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FileInspection;
import io.sealift.protocol.FoundFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Access to the region's exchange directory and to this agent's scratch folder.
 *
 * @param converter without it, only raw files are read, and raw and qcow2 files are written
 * @param leftovers deletes files of agents that died
 */
public record ImportExportDirectory(
    BucketFiles files, Scratch scratch, Optional<QemuImg> converter, Leftovers leftovers) {
  private static final Logger LOGGER = LoggerFactory.getLogger(ImportExportDirectory.class);

  /**
   * Opens the directory, which must exist.
   *
   * @param store the region's store. Whole disks are stored there while they are converted
   */
  public static ImportExportDirectory open(
      Path directory, Path store, AgentId agent, Optional<QemuImg> converter)
      throws StoreException {
    converter.ifPresent(ImportExportDirectory::check);
    try {
      BucketFiles files = new BucketFiles(directory.toRealPath());
      Leftovers leftovers = new Leftovers(store, files);
      return new ImportExportDirectory(files, leftovers.begin(agent), converter, leftovers);
    } catch (IOException e) {
      throw StoreException.of("use the exchange directory", e);
    }
  }

  /**
   * Creates a file in a bucket. The file appears under its name only when it is complete.
   *
   * @param mark a text that no other file was created with
   */
  public ExportedFile create(AccountId account, String bucket, String name, String mark)
      throws FileRefusedException, IOException {
    BucketPath path = BucketPath.of(account, bucket, name);
    ScratchFile note = Leftovers.note(scratch, mark, path.part(mark));
    try {
      return files.create(path, mark, note);
    } catch (FileRefusedException | IOException e) {
      note.close();
      throw e;
    }
  }

  /** Refuses a format that this agent cannot write. */
  public void requireExportFormat(String format) throws FileRefusedException {
    if (!format.equals(ImageFormat.QCOW2.label())) {
      requireFormat(format);
    }
  }

  private void requireFormat(String format) throws FileRefusedException {
    if (!format.equals(ImageFormat.RAW.label())) {
      QemuImg unused = requireConverter();
    }
  }

  /** Returns the converter for formats other than raw. Fails if this agent has none that works. */
  public QemuImg requireConverter() throws FileRefusedException {
    String refusal = "the region's agents import only raw files, and export only raw and qcow2";
    if (converter.isEmpty()) {
      throw new FileRefusedException(FileInspection.Kind.NO_CONVERSION, refusal);
    }
    Optional<String> problem = check(converter.get());
    if (problem.isPresent()) {
      throw new FileRefusedException(
          FileInspection.Kind.NO_CONVERSION, refusal + ": " + problem.get());
    }
    return converter.get();
  }

  /** Logs and returns the reason why a converter does not work. */
  private static Optional<String> check(QemuImg converter) {
    try {
      Optional<String> problem = converter.problem();
      problem.ifPresent(
          reason ->
              LOGGER
                  .atWarn()
                  .addKeyValue("reason", reason)
                  .log("exchange.conversion is on, but this agent cannot convert"));
      return problem;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty(); // The agent stops. A conversion checks the sandbox again.
    }
  }

  /** Inspects a file, if this agent can read its format. */
  public FoundFile inspect(BucketFile file) throws FileRefusedException {
    requireFormat(file.format());
    return files.inspect(file);
  }

  /** Returns an agent's directory, or fails if it has none. */
  public static ImportExportDirectory require(Optional<ImportExportDirectory> directory)
      throws FailureException {
    return directory.orElseThrow(
        () ->
            new FailureException(FailureCode.FILE_REFUSED, "the agent has no exchange directory"));
  }
}
