package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.client.report.UserMessages;
import io.sealift.runtime.file.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passes into a real directory. {@code FollowPatternIT} adds systemd and a web server. */
final class DirectoryPlatformTest {
  private final List<String> notes = new ArrayList<>();
  private Map<String, String> settings = Map.of();
  private Path work;
  private Path images;
  private Path cache;
  private TestSite site;

  @BeforeEach
  void createDirectories(@TempDir Path directory) throws IOException {
    requirePrograms("qemu-img");
    work = directory;
    images = Files.createDirectory(directory.resolve("images"));
    cache = Files.createDirectory(directory.resolve("web-dir"));
    site = new TestSite(cache);
  }

  private void shell(String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script)
            .directory(work.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  /** Offers the file {@code VERSION.raw}, which is random unless the test has written it. */
  private void release(int version, int disks) throws Exception {
    shell(
        "[ -e %1$d.raw ] || { head -c 70001 /dev/urandom >%1$d.raw; truncate -s 1000001 %1$d.raw; }; qemu-img convert -f raw -O qcow2 %1$d.raw content"
            .formatted(version));
    site.content = Optional.of(work.resolve("content"));
    site.size = new TemplateSpec.DiskSize(Files.size(work.resolve(version + ".raw")), TestSite.MIB);
    site.offer(TestSite.image(version, true, disks));
    pass();
  }

  private void pass() throws Exception {
    ImageFollowConfig config = TestSite.entry("dir", images.toString(), settings);
    UserMessages messages = UserMessages.to(notes::add);
    VmTemplatePlatform platform = config.platform(new HostCommandRunner(cache, Map.of()), messages);
    platform.check();
    new TemplateReconciler(
            new TemplateDiskCache(cache, config), platform, Optional.empty(), messages)
        .run(site, site.seen(config, false, messages));
  }

  private void release(int version) throws Exception {
    release(version, 1);
  }

  private List<String> names() throws IOException {
    return Directories.list(images).stream()
        .map(file -> String.valueOf(file.getFileName()))
        .filter(name -> !name.matches("\\.sealift|.*sha256"))
        .toList();
  }

  @Test
  void theNewestVersionsStayWithTheirChecksumsAndOnlyTheirGroupCanReadThem() throws Exception {
    release(1);
    release(2);
    release(3, 2);

    assertThat(names())
        .containsExactly("web.qcow2", "web.v2.qcow2", "web.v3-disk1.qcow2", "web.v3.qcow2");
    shell(
        "cd images; sha256sum -c *.sha256; test $(ls *.sha256 | wc -l) = 3; qemu-img compare"
            + " web.qcow2 ../3.raw; test $(stat -c %a * | uniq) = 640");
  }

  @Test
  void withdrawnVersionsLeaveNoFileAndAValidOneKeepsOnlyItsNumberedName() throws Exception {
    release(1);
    release(2, 2);

    site.withdraw(2);
    pass();
    assertThat(names()).containsExactly("web.v1.qcow2");

    site.withdraw(1, 2);
    pass();
    shell("test -z \"$(find images web-dir -type f)\"");
  }

  @Test
  void aReaderKeepsItsVersionThroughAReleaseAndARollback() throws Exception {
    settings = Map.of("disk_format", "raw");
    release(1);
    release(2);
    try (InputStream reader = Files.newInputStream(images.resolve("web.raw"))) {
      release(1);

      assertThat(reader).hasBinaryContent(Files.readAllBytes(work.resolve("2.raw")));
    }
    assertThat(names()).containsExactly("web.raw", "web.v1.raw");
    assertThat(images.resolve("web.raw")).hasSameBinaryContentAs(work.resolve("1.raw"));
    assertThat(site.exports).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({
    "iso, genisoimage -quiet -o 1.raw t",
    "tar, tar -cf 1.raw t",
    "tar.gz, tar -czf 1.raw t",
    "tar.xz, tar -cJf 1.raw t",
    "tar.zst, tar --zstd -cf 1.raw t",
    "tar.bz2, tar -cjf 1.raw t",
    "tar, genisoimage -quiet -o t/i t; tar -b 1 -cf 1.raw t"
  })
  void anIsoOrAnArchiveArrivesByteForByte(String extension, String command) throws Exception {
    requirePrograms("genisoimage");
    shell("mkdir t; echo text >t/file; " + command);

    release(1);

    assertThat(images.resolve("web." + extension)).hasSameBinaryContentAs(work.resolve("1.raw"));
    assertThat(names()).containsExactly("web." + extension, "web.v1." + extension);
    assertThat(images.resolve("web." + extension + ".sha256")).doesNotExist();
  }

  @Test
  void anotherFormatReplacesAllNamesOfTheVersion() throws Exception {
    release(1);
    settings = Map.of("disk_format", "raw");
    release(1);

    assertThat(names()).containsExactly("web.raw", "web.v1.raw");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo mine >web.qcow2",
        "echo mine >web.v1.qcow2",
        "echo mine >web.v1.qcow2.sha256",
        "ln -s ../1.raw web.qcow2",
        "ln -s missing web.v1.qcow2"
      })
  void aForeignFileKeepsItsName(String command) throws Exception {
    shell("cd images; " + command + "; ls -li >../before");

    assertThatThrownBy(() -> release(1))
        .hasMessageContaining("exists, and Sealift has not created it");
    shell("cd images; ls -li | cmp - ../before; test -z \"$(ls -A .sealift)\"");
  }

  @Test
  void aFileThatAUserHasPutInThePlaceOfAVersionIsNeverDeleted() throws Exception {
    release(1);
    release(2);
    shell("cd images; rm web.v1.qcow2; echo mine >web.v1.qcow2");
    release(3);

    assertThat(images.resolve("web.v1.qcow2")).hasContent("mine");
    assertThat(images.resolve("web.v1.qcow2.sha256")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo mine >web.qcow2", "printf mine | dd of=web.qcow2 conv=notrunc"})
  void aFileThatWasOverwrittenInPlaceIsNeitherOfferedNorDeleted(String command) throws Exception {
    release(1);
    shell("cd images; " + command + "; cp web.qcow2 ../mine");

    assertThatThrownBy(() -> release(1))
        .hasMessageContaining("exists, and Sealift has not created it");
    shell("cd images; cmp web.qcow2 ../mine; rm web.qcow2 web.v1.qcow2");
    release(1);
    shell("qemu-img compare images/web.qcow2 1.raw");
  }

  @Test
  void afterARollbackTheCurrentFileIsNewerThanTheWithdrawnOne() throws Exception {
    release(1);
    release(2);
    FileTime withdrawn = Files.getLastModifiedTime(images.resolve("web.qcow2"));
    release(1);

    assertThat(Files.getLastModifiedTime(images.resolve("web.qcow2"))).isGreaterThan(withdrawn);
    assertThat(site.exports).isEqualTo(2);
  }

  /** Each script undoes the last steps of adding version 2, as a kill leaves them. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "true",
        "rm web.v2.qcow2",
        "rm web.v2*",
        "rm web.v2* .sealift/web.v2*/.complete",
        "rm web.v2* .sealift/web.v2*/.complete .sealift/web.v2*/*.sha256",
        "rm web.v2* .sealift/web.v2*/.[ct]* .sealift/web.v2*/*"
      })
  void afterAKillTheNextPassFinishes(String undo) throws Exception {
    release(1);
    release(2);
    shell("cd images; ln -f web.v1.qcow2 web.qcow2; " + undo);

    release(2);

    assertThat(names()).containsExactly("web.qcow2", "web.v1.qcow2", "web.v2.qcow2");
    shell(
        "cd images; sha256sum -c web.v2.qcow2.sha256; qemu-img compare web.qcow2 ../2.raw; test"
            + " $(ls .sealift | wc -l) = 2");
  }

  @Test
  void deletedFilesOfTheLatestVersionComeBackAndThoseOfOlderOnesFreeTheirSpace() throws Exception {
    release(1);
    release(2);
    shell("cd images; rm web.v1* web.qcow2");

    release(2);

    assertThat(names()).containsExactly("web.qcow2", "web.v2.qcow2");
    assertThat(Directories.list(images.resolve(".sealift"))).hasSize(1);
  }

  @Test
  void aMissingDirectoryIsNotCreated() throws IOException {
    Files.delete(images);

    assertThatThrownBy(() -> release(1)).hasMessageContaining("is no directory");
    assertThat(images).doesNotExist();
  }

  @Test
  void aDefaultAclReachesNewVersionsAlsoIfItIsAddedLater() throws Exception {
    requirePrograms("setfacl");
    release(1);
    shell("setfacl -d -m u:4242:r images");

    release(2);

    shell(
        "cd images; for f in web.qcow2 web.v2.*; do getfacl -n $f | grep -x user:4242:r--; test"
            + " $(stat -c %a $f) = 640; done");
  }

  @Test
  void aNameThatAllUsersCanReadStaysSoUntilItsOwnerChangesThat() throws Exception {
    release(1);
    shell("chmod 644 images/*");

    release(2);
    shell("test $(stat -c %a images/* | uniq) = 644; chmod o-r images/web.qcow2");
    release(3);

    shell("test $(stat -c %a images/web.qcow2 images/web.v3.* | uniq) = 640");
  }
}
