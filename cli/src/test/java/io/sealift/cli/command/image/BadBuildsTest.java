package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds that have failed with exit code 0, or waste traffic. Real programs write the disks. */
@Tag("gate")
class BadBuildsTest extends WithTransfers {
  /** Shell functions that write the disk {@code d}. */
  private static final String FUNCTIONS =
      """
      set -e; PATH=$PATH:/sbin; rm -rf d t; mkdir t
      files() { head -c $1 /dev/urandom >t/file; }
      put() { printf "$2" | dd of=d bs=1 seek=$1 conv=notrunc status=none; }
      noise() { dd if=/dev/urandom of=d bs=1M seek=$1 count=$2 conv=notrunc status=none; }
      table() { truncate -s 32M d; printf "label: ${1:-dos}\\n${2:-2M,29M}\\n" | sfdisk -q d; }
      ext() { mke2fs -qF -t ext4 -d t -E offset=2097152 "$@" d 29M; }
      bare() { mke2fs -qF -t ext4 -d t d 16M; }
      code() { put 0 '\\353c'; }
      system() { table "$@"; code; ext; }
      esp() { table gpt '1M,1M,U\\n2M,29M'; }
      loader() { put 1049088 MZ; put 1049148 @; put 1049152 "PE\\0\\0$1"; put 1049244 '\\n'; }
      x86() { loader 'd\\206'; }
      arm() { loader 'd\\252'; }
      edit() { debugfs -w -R "$1" 'd?offset=2097152'; }
      iso() { genisoimage -quiet -o d t; }
      files 200K
      """;

  private CliRun built(String script, String... options) throws Exception {
    shell(FUNCTIONS + script);
    return importing(directory.resolve("d"), options);
  }

  private static void assertPasses(CliRun run) {
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          system           | table                                   | almost empty
          system           | truncate -s 32M d                       | almost empty
          system           | echo 'Not found' >d; truncate -s 512 d  | almost empty
          files 9M; system | files 0; system                         | almost empty
          system           | table; ext                              | without a boot loader
          system           | bare                                    | without a boot loader
          esp; x86; ext    | esp; ext                                | without a boot loader
          system           | noise 0 1                               | no known file system
          bare             | truncate -s 1M d                        | no known file system
          system           | iso                                     | the disk is an ISO image
          iso              | system                                  | golden:1 is an ISO image
          esp; x86; ext    | esp; arm; ext                           | such as golden-arm64
          esp; arm; ext    | esp; x86; ext                           | such as golden-x86_64
          bare             | bare; truncate -s 9M d                  | file system needs 16777216
          iso              | iso; truncate -s 100K d                 | its file system needs
          system           | system dos 2M,20M                       | partition 1 has 20971520 bytes
          system           | system gpt; put 1090 x                  | GPT is damaged
          system | system gpt; truncate -s 31M d; truncate -s 32M d  | backup GPT is missing
          system | system; truncate -s 9M d; truncate -s 32M d       | lacks its backup superblock
          system           | system; edit 'feature needs_recovery'   | was not unmounted
          system           | system; edit 'ssv state 3'              | e2fsck
          system           | system; put 2101238 S1SUSPEND           | hibernated
          """)
  void aBadBuildIsRefusedUnlessItIsForced(String before, String next, String evidence)
      throws Exception {
    assertPasses(built(before));

    CliRun refused = built(next);

    assertEnded(refused, 4, evidence);
    assertThat(refused.err()).hasLineCount(1).contains("--force");
    assertThat(imports()).hasSize(1);
    assertPasses(importing(directory.resolve("d"), "--force"));
    assertThat(importing(directory.resolve("d")).json().path("upToDate").asBoolean()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          files 2M; system    | system
          system              | system gpt; truncate -s 64M d
          esp; x86; ext       | esp; x86; code; noise 2 1
          table; ext          | system
          files 5M; bare      | files 0; table; ext
          noise 0 1           | truncate -s 1M d
          iso                 | iso
          """)
  void aChangedSystemAndADataDiskPass(String before, String next) throws Exception {
    assertPasses(built(before));
    assertPasses(built(next));
    assertThat(imports()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"qcow2,qcow2", "vmdk,vmdk", "vpc,vhd", "vhdx,vhdx", "vdi,vdi"})
  void aCutDiskIsRefusedInEachFormat(String driver, String format) throws Exception {
    String script =
        "system; truncate -s 12M d; qemu-img convert -O %s d c; mv c d".formatted(driver);

    assertEnded(built(script, "--format", format), 4, "its partition table needs");
    assertPasses(built(script, "--format", format, "--allow-truncated"));
  }

  @Test
  void aForgottenDataDiskIsRefused() throws Exception {
    assertPasses(built("system", "--data-disk", disk("data.raw", 1 << 20, 0).toString()));
    assertEnded(built("system"), 4, "golden:1 has 2 disks");
  }

  @Test
  void aTypedArchitectureMustFitTheDiskAndTheName() throws Exception {
    assertEnded(built("esp; x86; ext", "--architecture=arm64"), 4, "boot loader is for x86_64");
    assertPasses(built("bare"));
    assertEnded(built("bare", "--architecture=arm64"), 4, "one name for each architecture");
  }

  @Test
  void aCopyCannotChangeTheArchitectureOfAName() throws Exception {
    assertPasses(built("bare"));
    json(
        "image import %s -r a -n other --architecture arm64"
            .formatted(disk("arm.raw", 1 << 20, 0)));

    assertEnded(
        CliRun.of(environment(), "image", "copy", "other", "--to", "a", "--name", "golden"),
        4,
        "one name for each architecture");
  }

  @Test
  void theSameDiskMayCorrectItsArchitecture() throws Exception {
    assertPasses(built("bare"));
    assertPasses(importing(directory.resolve("d"), "--architecture=arm64"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ct.tar", "ct.tar.gz", "ct.tar.zst"})
  void aContainerTemplateIsNamed(String name) throws Exception {
    shell(FUNCTIONS + "mkdir t/etc; tar -C t -caf %s .".formatted(name));

    assertEnded(importing(directory.resolve(name)), 4, "container's template");
  }

  @Test
  void aGitLfsPointerIsNamed() throws Exception {
    assertEnded(built("echo version https://git-lfs.github.com/spec/v1 >d"), 4, "git lfs pull");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          files 12M; table; ext -b 4096; edit 'rm file'  | are probably deleted files
          noise 0 9; mkswap d                            | old swap data
          table; noise 2 9; put 2097152 'LUKS\\272\\276' | partition 1 is encrypted
          files 9M; bare                                 | a new base system
          """)
  void anExpensiveVersionNamesItsCause(String script, String cause) throws Exception {
    assertPasses(built("bare"));
    assertEnded(built(script), 0, cause);
  }

  @Test
  void aCleanRebuildGetsNoWarning() throws Exception {
    assertThat(built("files 12M; cp t/file kept; table; ext -b 4096").err()).isEmpty();
    assertThat(built("cp kept t; table; ext -b 4096").err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"table, almost empty", "iso, is an ISO image"})
  void aCopyFromAnotherNameIsCheckedToo(String script, String evidence) throws Exception {
    assertPasses(built("system"));
    shell(FUNCTIONS + script);
    json("image import %s -r a -n other".formatted(directory.resolve("d")));

    assertEnded(
        CliRun.of(environment(), "image", "copy", "other", "--to", "a", "--name", "golden"),
        4,
        evidence);
  }
}
