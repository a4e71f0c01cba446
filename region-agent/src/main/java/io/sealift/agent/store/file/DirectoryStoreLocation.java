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
    return identity().isPresent() && WriteProbe.refusal(root).isPresent();
  }

  @Override
  public boolean isEmpty() throws StoreException {
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(root.resolve(StoreLayout.SNAPSHOTS))) {
      return !all.iterator().hasNext();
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
  public List<String> manifests() {
    // Treat a directory that cannot be listed as empty. The file system check that follows reports
    // the problem.
    return Stream.ofNullable(root.resolve(StoreLayout.SNAPSHOTS).toFile().list())
        .flatMap(Stream::of)
        .map(snapshot -> String.join("/", StoreLayout.SNAPSHOTS, snapshot, StoreLayout.MANIFEST))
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
  public void createMarker(byte[] content) throws StoreException {
    try {
      Directories.create(root);
      boolean unused = AtomicFile.create(marker(), content);
    } catch (IOException e) {
      throw StoreException.of("use %s as a store".formatted(root), e);
    }
  }

  @Override
  public void replaceMarker(byte[] content) throws StoreException {
    try {
      Path fresh = root.resolve("store-" + UUID.randomUUID() + ".tmp");
      boolean unused = AtomicFile.create(fresh, content);
      Files.move(
          fresh, marker(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      Directories.sync(root);
    } catch (IOException e) {
      throw StoreException.of("mark the region's store", e);
    }
  }

  private Path marker() {
    return root.resolve(StoreLayout.MARKER);
  }

  @Override
  public String toString() {
    return root.toString();
  }

  @Override
  public void close() {}
}
