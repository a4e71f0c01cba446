package io.sealift.cli.backup;

import io.sealift.cipher.Passphrase;
import io.sealift.cli.backup.series.Backup;
import io.sealift.cli.backup.series.BackupContents;
import io.sealift.cli.backup.series.BackupSeries;
import io.sealift.cli.backup.series.Owners;
import io.sealift.cli.backup.series.Part;
import io.sealift.cli.backup.series.RestoreRun;
import io.sealift.file.AtomicFile;
import io.sealift.file.Directories;
import io.sealift.signature.Hashes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The settings and certificates of the installed roles, in {@code /etc/sealift}. */
record SettingsPart(Path directory, String machine) implements Part {
  static final String PREFIX = "settings-";

  private static final String TLS = "tls";
  private static final String SERVICE_USER = "sealift";

  @Override
  public String name() {
    return PREFIX + machine;
  }

  @Override
  public BackupSeries.Written backUp(BackupSeries series, Passphrase passphrase, Instant now)
      throws IOException {
    List<Path> found = new ArrayList<>(Role.configuredIn(directory).values());
    if (Files.isDirectory(directory.resolve(TLS))) {
      try (Stream<Path> all = Files.walk(directory.resolve(TLS))) {
        all.filter(Files::isRegularFile).forEach(found::add);
      }
    }
    Map<String, byte[]> files = new HashMap<>();
    Map<String, Instant> holds = new HashMap<>();
    Set<String> marks = new HashSet<>();
    for (Path file : found) {
      String name = directory.relativize(file).toString();
      byte[] content = Files.readAllBytes(file);
      files.put(name, content);
      holds.put(name, BackupContents.FOREVER);
      // All machines have the same authorities.
      if (!name.endsWith("ca.pem")) {
        marks.add(Hashes.sha256Hex(content));
      }
    }
    return series.write(
        new BackupContents(name(), marks, holds, files), rest -> {}, passphrase, now);
  }

  /** A file of the package counts as missing until its role is configured. */
  @Override
  public void restore(BackupSeries series, RestoreRun run) throws IOException {
    Backup backup = run.chosenOrOldest(series);
    Collection<Path> configured = Role.configuredIn(directory).values();
    List<String> restored = new ArrayList<>();
    for (Map.Entry<String, byte[]> saved :
        new TreeMap<>(series.read(backup, run.passphrase()).files()).entrySet()) {
      Path file = directory.resolve(saved.getKey()).normalize();
      boolean isCertificate = file.startsWith(directory.resolve(TLS));
      boolean isMissing =
          isCertificate
              ? !Files.exists(file)
              : Role.filesIn(directory).contains(file) && !configured.contains(file);
      if (isMissing) {
        write(file, saved.getValue(), isCertificate);
        restored.add(saved.getKey());
      }
    }
    if (restored.isEmpty()) {
      run.report().unchanged(name(), "nothing is missing");
    } else {
      run.report()
          .changed(
              name(),
              "restored %d files in %s (backup of %s)"
                  .formatted(restored.size(), directory, backup.at()));
    }
  }

  private void write(Path file, byte[] content, boolean isCertificate) throws IOException {
    Path parent = file.resolveSibling("");
    if (!Files.exists(parent)) {
      Directories.create(parent, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
      giveToServices(parent, true);
    }
    AtomicFile.writePrivate(file, content);
    giveToServices(file, isCertificate);
  }

  /** The services own their certificates, and can only read their settings. */
  private static void giveToServices(Path file, boolean asOwner) throws IOException {
    if (!Owners.isRoot()) {
      return;
    }
    UserPrincipalLookupService users = file.getFileSystem().getUserPrincipalLookupService();
    PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    try {
      view.setGroup(users.lookupPrincipalByGroupName(SERVICE_USER));
      if (asOwner) {
        view.setOwner(users.lookupPrincipalByName(SERVICE_USER));
      } else {
        view.setPermissions(PosixFilePermissions.fromString("rw-r-----"));
      }
    } catch (UserPrincipalNotFoundException e) {
      // Without the package, there is no such user.
      Owners.inherit(file);
    }
  }
}
