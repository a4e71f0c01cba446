package io.sealift.client.follow;

import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.volume.NonDiskMedium;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps versions as plain files in a directory, such as {@code web.v7.qcow2} with {@code
 * web.v7.qcow2.sha256}. {@code web.qcow2} is the current one.
 *
 * <p>Each version is first written into its own folder below {@code .sealift}, beside its ownership
 * tag. The visible names are hard links to those files. So a name belongs to Sealift exactly if it
 * is such a link, and a reader never sees a file that changes. A file that another program has
 * overwritten in place is no longer Sealift's: it keeps its visible names, and its version is lost.
 */
record DirectoryPlatform(ImageFollowConfig config) implements VmTemplatePlatform {
  private static final String HIDDEN_DIRECTORY = ".sealift";
  private static final String TAG_FILE = ".tag";

  /** Exists once all files of a version are durable. It lists their {@link #stamp}s. */
  private static final String COMPLETE_FILE = ".complete";

  private static final String CHECKSUM_SUFFIX = ".sha256";

  /**
   * The hidden folder of one version.
   *
   * @param files its disks and checksum files, under the names of their visible links
   */
  private record StoredVersion(Path folder, TemplateOwnershipTag tag, List<Path> files) {
    String id() {
      return String.valueOf(folder.getFileName());
    }

    /** Returns the recorded stamps, or none if the version is unfinished. */
    List<String> stamps() throws IOException {
      Path file = folder.resolve(COMPLETE_FILE);
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    /** Returns the recorded files that another program has changed or deleted. */
    Set<Path> changedFiles() throws IOException {
      List<String> stamps = stamps();
      Set<Path> changed = new TreeSet<>();
      for (String recorded : stamps) {
        Path file = folder.resolve(recorded.substring(0, recorded.indexOf(' ')));
        if (Files.notExists(file)
            || !stamps.contains(stamp(file, Files.getLastModifiedTime(file)))) {
          changed.add(file);
        }
      }
      return changed;
    }

    /** Marks the version as complete, and sets the modification time of its files. */
    void setTime(FileTime time) throws IOException {
      List<String> stamps = new ArrayList<>();
      for (Path file : files) {
        // The present stamp stays valid, in case the pass is killed before it sets the time.
        stamps.add(stamp(file, Files.getLastModifiedTime(file)));
        stamps.add(stamp(file, time));
      }
      AtomicFile.writePrivate(folder.resolve(COMPLETE_FILE), String.join("\n", stamps));
      for (Path file : files) {
        Files.setLastModifiedTime(file, time);
      }
    }
  }

  /** Describes a file by its name, size and modification time, which any write changes. */
  private static String stamp(Path file, FileTime time) throws IOException {
    return "%s %d %s".formatted(file.getFileName(), Files.size(file), time);
  }

  /**
   * Returns a whole second that is later than all files of this name. Web clients that ask by date
   * then also notice a rollback.
   */
  private FileTime nextTime() throws IOException {
    long seconds = Instant.now().getEpochSecond();
    for (StoredVersion version : versions()) {
      for (Path file : version.files()) {
        if (isLinked(directory().resolve(file.getFileName()), file)) {
          seconds = Math.max(seconds, Files.getLastModifiedTime(file).to(TimeUnit.SECONDS) + 1);
        }
      }
    }
    return FileTime.from(seconds, TimeUnit.SECONDS);
  }

  private Path directory() {
    return Path.of(config.place());
  }

  /** Returns the folder that holds the versions, after checking that root may write there. */
  private Path hiddenDirectory() throws IOException, CommandFailure {
    if (!Files.isDirectory(directory())) {
      throw CommandFailure.usage(
          "--into: %s is no directory; create it, or mount its file system".formatted(directory()));
    }
    Path hidden = directory().resolve(HIDDEN_DIRECTORY);
    for (Path path : List.of(directory(), hidden)) {
      RootPathChecks.requireRootOrTrusted(
          path, "--into", "use a directory that only root can write");
    }
    return hidden;
  }

  @Override
  public void check() throws IOException, CommandFailure {
    Path probe = hiddenDirectory().resolve(".probe-" + UUID.randomUUID());
    Path link = Path.of(probe + ".link");
    Directories.createPrivate(hiddenDirectory());
    Files.createFile(probe);
    try {
      if (!Files.isSameFile(Files.createLink(link, probe), probe)) {
        throw new IOException("two links to one file look like two files");
      }
    } catch (IOException e) {
      throw CommandFailure.refused(
          "--into: %s needs a file system with hard links: %s"
              .formatted(directory(), Directories.reason(e)),
          e);
    } finally {
      Files.deleteIfExists(link);
      Files.delete(probe);
    }
  }

  private List<StoredVersion> versions() throws IOException {
    List<StoredVersion> versions = new ArrayList<>();
    for (Path folder : Directories.list(directory().resolve(HIDDEN_DIRECTORY))) {
      String id = String.valueOf(folder.getFileName());
      if (id.startsWith(config.name() + ".v") && Files.exists(folder.resolve(TAG_FILE))) {
        List<Path> files =
            Directories.list(folder).stream()
                .filter(file -> !String.valueOf(file.getFileName()).startsWith("."))
                .toList();
        TemplateOwnershipTag.parse(Files.readString(folder.resolve(TAG_FILE)), id)
            .filter(config::owns)
            .ifPresent(tag -> versions.add(new StoredVersion(folder, tag, files)));
      }
    }
    return versions;
  }

  private StoredVersion find(Template template) throws IOException {
    return versions().stream()
        .filter(version -> version.id().equals(template.id()))
        .findAny()
        .orElseThrow(() ->
            new IOException(
                "%s was deleted from %s".formatted(template.tag().numberedName(), directory())));
  }

  /**
   * Returns the visible names of a version with their hidden files. The current name is the last,
   * if it is wanted.
   */
  private Map<Path, Path> links(StoredVersion version, boolean withCurrentName) {
    Map<Path, Path> links = new LinkedHashMap<>();
    version.files().forEach(file -> links.put(directory().resolve(file.getFileName()), file));
    String firstDisk =
        Pattern.quote(version.tag().numberedName()) + "(\\.(?:tar\\.(?!sha256))?\\w+)";
    for (Path file : withCurrentName ? version.files() : List.<Path>of()) {
      Matcher name = Pattern.compile(firstDisk).matcher(String.valueOf(file.getFileName()));
      if (name.matches()) {
        links.put(directory().resolve(config.name() + name.group(1)), file);
      }
    }
    return links;
  }

  private static boolean isLinked(Path name, Path file) throws IOException {
    return Files.isRegularFile(name, LinkOption.NOFOLLOW_LINKS) && Files.isSameFile(name, file);
  }

  @Override
  public List<Template> list() throws IOException, CommandFailure {
    var _ = hiddenDirectory();
    List<Template> templates = new ArrayList<>();
    for (StoredVersion version : versions()) {
      Map<Path, Path> links = links(version, true);
      int linkCount = 0;
      for (Map.Entry<Path, Path> link : links.entrySet()) {
        linkCount += isLinked(link.getKey(), link.getValue()) ? 1 : 0;
      }
      // A version without any visible name only takes space. One that lacks some gets them back
      // when it is made current.
      boolean isComplete =
          !version.stamps().isEmpty() && version.changedFiles().isEmpty() && linkCount > 0;
      templates.add(
          new Template(
              version.id(), version.tag(), isComplete, isComplete && linkCount == links.size()));
    }
    return templates;
  }

  @Override
  public Optional<SpaceCheck> spaceCheck(TemplateSpec template) {
    return Optional.of(SpaceCheck.in(directory(), config.place(), template.fileBytes()));
  }

  @Override
  public void add(TemplateSpec template, DiskFiles disks)
      throws IOException, InterruptedException, CommandFailure {
    TemplateOwnershipTag tag = template.tag();
    List<Path> cachedFiles = disks.write();
    String id = tag.numberedName() + "." + tag.contentHash();
    Path folder = hiddenDirectory().resolve(id);
    Set<PosixFilePermission> mode =
        PosixFilePermissions.fromString(isPublic() ? "rw-r--r--" : "rw-r-----");
    Directories.createPrivate(hiddenDirectory());
    Directories.delete(folder);
    Directories.createPrivate(folder);
    AtomicFile.writePrivate(folder.resolve(TAG_FILE), tag.text(id));

    List<Path> files = new ArrayList<>();
    for (int index = 0; index < cachedFiles.size(); index++) {
      var disk = new CachedDisk(cachedFiles.get(index), template.disks().get(index).sizeBytes());
      Path file = write(disk, folder, ImageNames.diskName(tag.numberedName(), index), mode);
      files.addAll(List.of(Path.of(file + CHECKSUM_SUFFIX), file));
    }
    var version = new StoredVersion(folder, tag, files);
    requireNoForeignFile(links(version, true).keySet());
    version.setTime(nextTime());
    publish(version, false);
  }

  /**
   * Whether all users can read every file of this name. New versions then keep that mode, because a
   * web server may depend on it.
   */
  private boolean isPublic() throws IOException {
    boolean hasFiles = false;
    for (StoredVersion version : versions()) {
      for (Path file : version.stamps().isEmpty() ? List.<Path>of() : version.files()) {
        if (!Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
          return false;
        }
        hasFiles = true;
      }
    }
    return hasFiles;
  }

  /**
   * Creates an empty file in the visible directory, and moves it to its hidden place. So it
   * inherits the present group and default ACL of that directory, and the timer needs no right to
   * change owners.
   */
  private void create(Path file, Set<PosixFilePermission> mode) throws IOException {
    Path temporary = directory().resolve(HIDDEN_DIRECTORY + "-" + config.name());
    Files.deleteIfExists(temporary);
    Files.createFile(temporary, PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE));
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    Files.setPosixFilePermissions(file, mode);
  }

  /** Writes a disk and its checksum file durably, and returns the disk's file. */
  private Path write(CachedDisk disk, Path folder, String stem, Set<PosixFilePermission> mode)
      throws IOException {
    Optional<String> rawExtension =
        disk.nonDiskMedium()
            .map(NonDiskMedium::extension)
            .or(() -> ReservedSettings.wantsRaw(config) ? Optional.of("raw") : Optional.empty());
    Path file = folder.resolve(stem + "." + rawExtension.orElse("qcow2"));
    create(file, mode);
    if (rawExtension.isPresent()) {
      disk.writeRaw(file);
    } else {
      disk.writeQcow2(file);
    }

    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    Path checksum = Path.of(file + CHECKSUM_SUFFIX);
    create(checksum, mode);
    Files.writeString(
        checksum, TarFile.sha256(file) + "  " + file.getFileName() + "\n", StandardOpenOption.SYNC);
    return file;
  }

  private void requireNoForeignFile(Set<Path> names) throws IOException, CommandFailure {
    Set<Path> foreignNames = new TreeSet<>(names);
    foreignNames.removeIf(name -> !Files.exists(name, LinkOption.NOFOLLOW_LINKS));
    for (StoredVersion version : versions()) {
      for (Map.Entry<Path, Path> link : links(version, true).entrySet()) {
        if (isLinked(link.getKey(), link.getValue())) {
          foreignNames.remove(link.getKey());
        }
      }
    }
    for (Path name : foreignNames) {
      var _ = config.ownedTag(Optional.empty(), true, name.toString());
    }
  }

  /** Creates a version's missing names. One rename replaces a name that another version has. */
  private void publish(StoredVersion version, boolean withCurrentName)
      throws IOException, CommandFailure {
    Map<Path, Path> links = links(version, withCurrentName);
    requireNoForeignFile(links.keySet());
    Path newLink = version.folder().resolve(".link");
    for (Map.Entry<Path, Path> link : links.entrySet()) {
      if (!Files.exists(link.getKey(), LinkOption.NOFOLLOW_LINKS)) {
        Files.createLink(link.getKey(), link.getValue());
      } else if (!isLinked(link.getKey(), link.getValue())) {
        Files.deleteIfExists(newLink);
        Files.move(
            Files.createLink(newLink, link.getValue()),
            link.getKey(),
            StandardCopyOption.ATOMIC_MOVE);
      }
    }
    Directories.sync(directory());
  }

  @Override
  public void makeCurrent(Template target, List<Template> others)
      throws IOException, CommandFailure {
    StoredVersion current = find(target);
    if (!target.isCurrent()) {
      current.setTime(nextTime());
    }
    publish(current, true);
    // The current name of another version is left only if it has another extension.
    for (StoredVersion version : versions()) {
      if (!version.id().equals(target.id())) {
        unlinkCurrentName(version);
      }
    }
  }

  @Override
  public void removeName(Template current) throws IOException {
    unlinkCurrentName(find(current));
  }

  private void unlinkCurrentName(StoredVersion version) throws IOException {
    Map<Path, Path> currentName = links(version, true);
    currentName.keySet().removeAll(links(version, false).keySet());
    unlink(currentName);
  }

  private static void unlink(Map<Path, Path> links) throws IOException {
    for (Map.Entry<Path, Path> link : links.entrySet()) {
      if (isLinked(link.getKey(), link.getValue())) {
        Files.delete(link.getKey());
      }
    }
  }

  /** Deletes the ownership tag last, so that the next pass finishes after a kill. */
  @Override
  public void remove(Template template) throws IOException {
    // Without its hidden link, a changed file is foreign, so its visible names stay.
    for (Path file : find(template).changedFiles()) {
      Files.deleteIfExists(file);
    }
    StoredVersion version = find(template);
    Files.deleteIfExists(version.folder().resolve(COMPLETE_FILE));
    unlink(links(version, true));
    Directories.sync(directory());
    for (Path file : version.files()) {
      Files.delete(file);
    }
    Directories.delete(version.folder());
  }

  @Override
  public boolean acceptsNonDiskImages() {
    return true;
  }

  @Override
  public boolean readsSparseFiles() {
    return true;
  }

  @Override
  public boolean supportsMultipleDisks() {
    return true;
  }
}
