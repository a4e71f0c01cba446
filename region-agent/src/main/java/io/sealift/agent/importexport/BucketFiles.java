package io.sealift.agent.importexport;

import io.sealift.agent.importexport.Scratch.ScratchFile;
import io.sealift.copy.AccountId;
import io.sealift.disk.image.ImageFormat;
import io.sealift.disk.image.ImageInspector;
import io.sealift.disk.image.ImageRefusedException;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FileInspection;
import io.sealift.protocol.FoundFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A region's exchange directory. Its users may change it while it is read. So each folder is opened
 * from the open folder above it, and links are not followed. Every opened file is therefore inside
 * the directory, even if users rename folders meanwhile. Safe for use by many threads.
 */
public record BucketFiles(Path root) {
  private static final Logger LOGGER = LoggerFactory.getLogger(BucketFiles.class);

  /**
   * A file that is open for reading.
   *
   * @param version size and modification time, to detect changes
   */
  public record OpenFile(FileChannel channel, String version) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  public void requireBucket(AccountId account, String bucket) throws FileRefusedException {
    requireBucket(BucketPath.bucket(account, bucket));
  }

  private void requireBucket(List<Path> folders) throws FileRefusedException {
    try (SecureDirectoryStream<Path> folder = enter(folders)) {
      folder.getFileAttributeView(BasicFileAttributeView.class).readAttributes();
    } catch (IOException e) {
      throw BucketPath.noBucket();
    }
  }

  public OpenFile open(BucketFile file) throws FileRefusedException {
    BucketPath path = BucketPath.of(file.account(), file.bucket(), file.object());
    requireBucket(file.account(), file.bucket());
    try (SecureDirectoryStream<Path> folder = enter(path.folders())) {
      BasicFileAttributes attributes = attributes(folder, path.name());
      if (!attributes.isRegularFile()) {
        // Opening a device or a pipe would block.
        throw BucketPath.noObject();
      }
      FileChannel channel =
          channel(folder, path.name(), Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
      return new OpenFile(channel, version(attributes));
    } catch (IOException e) {
      throw BucketPath.noObject();
    }
  }

  /** Checks the size and the format of a file, and whether the file is safe to read. */
  public FoundFile inspect(BucketFile file) throws FileRefusedException {
    ImageFormat format =
        ImageFormat.named(file.format())
            .orElseThrow(
                () ->
                    new FileRefusedException(
                        FileInspection.Kind.FORMAT, "files of this format cannot be imported"));
    try (OpenFile open = open(file)) {
      long contentBytes = new ImageInspector().sizeBytes(open.channel(), format);
      if (file.diskBytes().isPresent() && file.diskBytes().get() < contentBytes) {
        throw new FileRefusedException(
            FileInspection.Kind.SIZE,
            "the disk has %d bytes, which is more than the requested size".formatted(contentBytes));
      }
      return new FoundFile(file, contentBytes, open.version());
    } catch (ImageRefusedException e) {
      throw new FileRefusedException(FileInspection.Kind.FORMAT, String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw BucketPath.noObject();
    }
  }

  /**
   * @param note closed when the file is complete or deleted
   */
  ExportedFile create(BucketPath path, String mark, ScratchFile note)
      throws FileRefusedException, IOException {
    requireBucket(path.folders());
    SecureDirectoryStream<Path> folder = enter(path.folders());
    Path part = path.part(mark).getFileName();
    try {
      FileChannel channel =
          channel(
              folder,
              part,
              Set.of(
                  StandardOpenOption.CREATE_NEW,
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  LinkOption.NOFOLLOW_LINKS));
      return new ExportedFile(folder, part, path.name(), channel, note);
    } catch (IOException e) {
      folder.close();
      throw e;
    }
  }

  /** Deletes the incomplete file of an abandoned export, if it exists. */
  void deletePart(Path part) throws IOException {
    List<Path> names = new ArrayList<>();
    part.forEach(names::add);
    try (SecureDirectoryStream<Path> folder = enter(names.subList(0, names.size() - 1))) {
      folder.deleteFile(part.getFileName());
    } catch (NoSuchFileException e) {
      LOGGER.atDebug().addKeyValue("file", part).log("part of an export is gone already");
    }
  }

  // The last folder stays open. The caller must close it.
  @SuppressWarnings("StreamResourceLeak")
  private SecureDirectoryStream<Path> enter(List<Path> folders) throws IOException {
    List<SecureDirectoryStream<Path>> entered = new ArrayList<>();
    entered.add(secure(Files.newDirectoryStream(root)));
    try {
      for (Path folder : folders) {
        entered.add(
            entered.get(entered.size() - 1).newDirectoryStream(folder, LinkOption.NOFOLLOW_LINKS));
      }
      return entered.remove(entered.size() - 1);
    } finally {
      for (SecureDirectoryStream<Path> above : entered) {
        above.close();
      }
    }
  }

  private static SecureDirectoryStream<Path> secure(DirectoryStream<Path> stream)
      throws IOException {
    if (stream instanceof SecureDirectoryStream<Path> secure) {
      return secure;
    }
    stream.close();
    throw new FileSystemException("the file system cannot open files without following links");
  }

  private static BasicFileAttributes attributes(SecureDirectoryStream<Path> folder, Path name)
      throws IOException {
    return folder
        .getFileAttributeView(name, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .readAttributes();
  }

  private static FileChannel channel(
      SecureDirectoryStream<Path> folder, Path name, Set<? extends OpenOption> options)
      throws IOException {
    if (folder.newByteChannel(name, options) instanceof FileChannel channel) {
      return channel;
    }
    throw new FileSystemException("the file system does not support file channels");
  }

  private static String version(BasicFileAttributes attributes) {
    return attributes.size() + "-" + attributes.lastModifiedTime().toMillis();
  }
}
