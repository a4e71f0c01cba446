package io.sealift.agent.store.file;

import io.sealift.agent.store.ConditionalFileStorage;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreIdentityFile;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreLocation;
import io.sealift.model.AgentId;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.WriteProbe;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A directory that holds a store, or will hold one. */
public record DirectoryStoreLocation(Path root) implements StoreLocation {

  @Override
  public void check(AgentId agentId) throws StoreException {
    StoreIdentityFile.requireCurrentFormat(this);
    FileSystemCapabilityCheck.require(root, agentId);
  }

  @Override
  public boolean fallBackToReading() throws StoreException {
    return identity().isPresent() && WriteProbe.failureCause(root).isPresent();
  }

  @Override
  public boolean isEmpty() throws StoreException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(root.resolve(StoreLayout.SNAPSHOTS_DIRECTORY))) {
      return !entries.iterator().hasNext();
    } catch (NoSuchFileException e) {
      return true;
    } catch (IOException e) {
      throw StoreException.of("list the region's store", e);
    }
  }

  @Override
  public Optional<ConditionalFileStorage> sharedFiles() {
    return Optional.empty();
  }

  @Override
  public SegmentStore open(long reserveBytes) throws StoreException {
    return new FileStore(root, reserveBytes);
  }

  @Override
  public String advice() {
    return "mount the region's store there";
  }

  @Override
  public List<String> manifestNames() {
    // Treat a directory that cannot be listed as empty. The file system check that follows reports
    // the problem.
    return Stream.ofNullable(root.resolve(StoreLayout.SNAPSHOTS_DIRECTORY).toFile().list())
        .flatMap(Stream::of)
        .map(snapshot ->
            String.join("/", StoreLayout.SNAPSHOTS_DIRECTORY, snapshot, StoreLayout.MANIFEST_FILE))
        .toList();
  }

  @Override
  public Optional<byte[]> read(String name, int maxBytes) throws StoreException {
    if (!Files.exists(root.resolve(name))) {
      return Optional.empty();
    }
    try (InputStream file = Files.newInputStream(root.resolve(name))) {
      return Optional.of(file.readNBytes(maxBytes));
    } catch (IOException e) {
      throw StoreException.of("read the region's store", e);
    }
  }

  @Override
  public void createIdentityFile(byte[] content) throws StoreException {
    try {
      Directories.create(root);
      var _ = AtomicFile.create(identityFile(), content);
    } catch (IOException e) {
      throw StoreException.of("use %s as a store".formatted(root), e);
    }
  }

  @Override
  public void replaceIdentityFile(byte[] content) throws StoreException {
    try {
      Path tempFile = root.resolve("store-" + UUID.randomUUID() + ".tmp");
      var _ = AtomicFile.create(tempFile, content);
      Files.move(
          tempFile,
          identityFile(),
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
      Directories.sync(root);
    } catch (IOException e) {
      throw StoreException.of("mark the region's store", e);
    }
  }

  private Path identityFile() {
    return root.resolve(StoreLayout.IDENTITY_FILE);
  }

  @Override
  public String toString() {
    return root.toString();
  }

  @Override
  public void close() {}
}
