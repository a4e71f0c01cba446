package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The default layouts of RHEL, Ubuntu and Windows. The real programs and the kernel write them, so
 * the tests need root.
 */
@Tag("gate")
class DefaultLayoutsTest extends WithTransfers {
  /**
   * Shell functions that write the disk {@code d}. Its root is the file {@code r} until {@code
   * assemble}.
   */
  private static final String FUNCTIONS =
      """
      set -e; PATH=$PATH:/sbin; rm -f d r; mkdir -p m
      trap 'umount m 2>/dev/null || true; [ -z "$loop" ] || losetup -d $loop' EXIT
      put() { printf "$3" | dd of=$1 bs=1 seek=$2 conv=notrunc status=none; }
      fill() { mkdir -p m/Windows; head -c 12M /dev/urandom >m/Windows/system; }
      xfs() { truncate -s 300M r; mkfs.xfs -q r; mount -o loop r m; }
      ext() { truncate -s 300M r; mkfs.ext4 -q r; mount -o loop r m; }
      ntfs() { truncate -s 40M r; mkntfs -qQF r 2>/dev/null; ntfs-3g r m; }
      unmount() { sync -f m; umount m; }
      copy() { dd if=r of=d bs=1M seek=$1 conv=notrunc,sparse status=none; }
      table() { truncate -s 400M d; printf "label: gpt\\n$1" | sfdisk -q d; put d 0 '\\353c'; }
      plain() { table '1M,398M'; copy 1; }
      lvm() {
        table '1M,398M,V'; loop=$(losetup -f --show -o 1M --sizelimit 398M d); export LVM_SYSTEM_DIR=$PWD/lvm
        set -- --devices $loop --config global/activation=0
        vgcreate -qq "$@" rhel$$ $loop; lvcreate -qqy -an -Zn -L 8M -n swap "$@" rhel$$
        lvcreate -qqy -an -Zn -L 300M -n root "$@" rhel$$; copy 10
      }
      windows() {
        table '1M,1M,U\\n2M,1M,E3C9E316-0B5C-4DB8-817D-F92DF00215AE\\n3M,40M,EBD0A0A2-B9E5-4433-87C0-68B6B72699C7'
        copy 3
      }
      """;

  @BeforeEach
  void requireKernel() throws IOException {
    requirePrograms("mkfs.xfs", "ntfs-3g", "lvm");
    assumeMachine(
        Files.isWritable(Path.of("/dev/loop-control")) && Files.isWritable(Path.of("/dev/fuse")),
        "it has no loop devices or no FUSE for this user");
    assumeMachine(
        Files.readString(Path.of("/proc/filesystems")).contains("xfs"),
        "its kernel has not loaded XFS");
  }

  private CliRun built(String script) throws Exception {
    shell(FUNCTIONS + script);
    return CliRun.of(
        environment(),
        "image",
        "import",
        "-r",
        "a",
        "-n",
        "golden",
        directory.resolve("d").toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          xfs; fill; unmount; lvm      | xfs; unmount; lvm                                          | logical volume root is almost empty
          xfs; fill; unmount; lvm      | xfs; fill; xfs_io -xc 'shutdown -f' m; umount m; lvm     | logical volume root was not unmounted
          xfs; fill; unmount; plain    | xfs; fill; unmount; truncate -s 200M r; plain              | lacks its backup superblock
          ext; fill; unmount; lvm      | ext; fill; sync -f m; cp r s; unmount; mv s r; lvm         | logical volume root was not unmounted
          ntfs; fill; unmount; windows | ntfs; unmount; windows                                     | almost empty
          ntfs; fill; unmount; windows | ntfs; fill; echo HIBR >m/hiberfil.sys; unmount; windows    | Fast Startup
          ntfs; fill; unmount; windows | ntfs; fill; unmount; ntfsfix r; windows                    | chkdsk
          """)
  void aBrokenRootIsRefused(String before, String next, String evidence) throws Exception {
    CliRun first = built(before);
    assertEnded(first, 0, "Imported as golden:1");
    assertThat(first.err()).doesNotContain("warning", "not checked");

    assertEnded(built(next), 4, evidence);
  }

  @Test
  void aFrozenXfsIsAtRest() throws Exception {
    assertEnded(
        built("xfs; fill; fsfreeze -f m; cp r s; fsfreeze -u m; unmount; mv s r; plain"),
        0,
        "Imported as golden:1");
  }

  @Test
  void windowsIsRecognisedUntilTheUserSaysOtherwise() throws Exception {
    String windows = "ntfs; fill; unmount; windows";

    assertEnded(built(windows), 0, "platform Windows, as the disk shows");
    assertEnded(
        built("ext; fill; unmount; table '1M,1M,U\\n2M,300M'; copy 2"), 4, "add --platform Linux");
  }

  @Test
  void anEncryptedRootIsNamedAsNotChecked() throws Exception {
    assertEnded(
        built("head -c 1M /dev/urandom >r; put r 0 'LUKS\\272\\276'; plain"),
        0,
        "not checked: whether the files are complete and at rest on partition 1 (LUKS)");
  }
}
