package io.sealift.cli.command.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.util.LinkedHashSet;
import java.util.Set;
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
      loader() {
        { printf 'MZ%058d@\\0\\0\\0' 0; printf "PE\\0\\0$1%086d\\n\\0" 0; } >program
        mformat -i d@@1M -T 2048 ::; mmd -i d@@1M EFI "EFI/${2%/*}"; mcopy -i d@@1M program "::EFI/$2"
      }
      x86() { loader 'd\\206' "${1:-BOOT/BOOTX64.EFI}"; }
      arm() { loader 'd\\252' boot/bootaa64.efi; }
      edit() { debugfs -w -R "$1" 'd?offset=2097152'; }
      iso() { genisoimage -quiet -o d t; }
      second() { mke2fs -qF -t ext4 -d t -E offset=33554432 d 29M; }
      two() { truncate -s 64M d; printf '2M,29M\\n32M,29M\\n' | sfdisk -q d; code; ext; second; }
      cut_loader() {
        grub-mkimage -O x86_64-efi -p / -o program; truncate -s 4096 program
        mcopy -o -i d@@1M program ::EFI/BOOT/BOOTX64.EFI
      }
      renumber() { printf '1M,1M\\n2M,29M\\n32M,29M\\n' | sfdisk -q --wipe never d; code; }
      logical() { table dos '1M,,E\\n2M,29M'; code; ext; }
      parted_code() { put 0 '\\372\\270\\0\\20\\216\\320\\274\\0\\260\\270'; }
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
          system gpt | system gpt; truncate -s 31M d; truncate -s 32M d | backup GPT is missing
          files 9M; two    | files 9M; two; rm t/*; second           | partition 2 is almost empty
          files 9M; two    | files 9M; two; sfdisk -q --delete d 2   | partition 2 is missing
          esp; x86; ext    | esp; x86 debian/grubx64.efi; ext        | no boot loader in EFI/BOOT
          system           | table dos '2M,29M,L,*'; parted_code; ext | no boot loader for BIOS
          system           | system; put 392 'GRUB \\0'; put 92 '\\1' | no boot loader for BIOS
          files 9M; two    | files 9M; two; dd if=/dev/zero of=d bs=1M seek=32 count=1 conv=notrunc | partition 2 is almost empty
          esp; x86; ext    | esp; x86; ext; cut_loader               | without a boot loader
          logical          | logical; edit 'ssv state 3'             | partition 5 is marked
          system | system; truncate -s 9M d; truncate -s 32M d       | lacks its backup superblock
          system           | system; edit 'feature needs_recovery'   | was not unmounted
          system           | system; edit 'ssv state 3'              | e2fsck
          system           | system; put 2101238 S1SUSPEND           | hibernated
          """)
  void aBadBuildIsRefusedUntilEachOfItsChecksIsAllowed(String before, String next, String evidence)
      throws Exception {
    assertPasses(built(before));

    CliRun refused = built(next);

    assertEnded(refused, 4, evidence);
    assertThat(refused.err()).hasLineCount(1).contains("--allow ");
    assertThat(imports()).hasSize(1);

    Set<String> options = new LinkedHashSet<>();
    for (CliRun run = refused; run.exitCode() != 0; ) {
      String advice =
          run.err().strip().replaceFirst(".*?(--architecture \\w+ )?--allow", "$1--allow");
      assertThat(options.add(advice)).as(run.err()).isTrue();
      run = importing(directory.resolve("d"), String.join(" ", options).split(" "));
    }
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
          system              | system; put 32768 '\\1CD001'
          files 9M; two       | files 4M; two; renumber
          files 9M; two       | files 18M; two; rm t/*; second
          system              | table; code; mke2fs -qF -d t -E offset=2097152 d 9M; truncate -s 11M d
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
  void aDefectOfTheVersionBeforeIsAllowedAndNoOther() throws Exception {
    String unclean = "system; edit 'feature needs_recovery'";
    assertPasses(built(unclean, "--allow", "unclean"));

    assertEnded(built(unclean), 0, "as in the version before");
    assertEnded(built(unclean + "; edit 'ssv state 3'"), 4, "--allow damaged");
    assertEnded(
        built(unclean + "; edit 'ssv state 3'", "--allow", "unclean,empty"), 4, "--allow damaged");
    assertPasses(built("system"));
    assertEnded(built(unclean), 4, "--allow unclean");
  }

  @Test
  void aDiskThatWasAllowedToBeShortMustNotBeMuchShorter() throws Exception {
    assertPasses(built("system; truncate -s 30M d", "--allow-truncated"));

    assertPasses(built("system; truncate -s 30M d"));
    assertEnded(built("system; truncate -s 20M d"), 4, "--allow truncated");
  }

  @Test
  void allowingALostLoaderDoesNotAllowAnEmptyRoot() throws Exception {
    assertPasses(built("files 9M; two"));

    assertEnded(
        built("files 9M; two; rm t/*; second; put 0 '\\0\\0'", "--allow", "kind"),
        4,
        "partition 2 is almost empty");
  }

  @Test
  void forceAllowsEveryCheck() throws Exception {
    assertPasses(built("system"));

    assertPasses(built("bare; truncate -s 9M d", "--force"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          system gpt; truncate -s 31M d; truncate -s 32M d | unless the builder leaves it out
          system gpt; truncate -s 31M d                    | truncate -s 33554432
          esp; x86 debian/grubx64.efi; ext                 | but the loader is EFI/debian/grubx64.efi
          esp; x86; ext; cut_loader                        | no complete boot loader
          esp; x86 BOOT/BOOTIA32.EFI; ext                  | install a 64-bit loader
          table dos '2M,29M,L,*'; parted_code; ext         | partition 1 has no boot loader
          table; noise 2 1; put 2097155 '\\055FVE-FS-'           | manage-bde
          """)
  void anUnusualFirstVersionGetsAWarningWithItsCure(String script, String warning)
      throws Exception {
    assertEnded(built(script), 0, warning);
  }

  @Test
  void aDataDiskThatBootsIsNamed() throws Exception {
    shell(FUNCTIONS + "system; mv d system.raw");

    assertEnded(
        built("bare", "--data-disk", directory.resolve("system.raw").toString()),
        0,
        "only disk 1 has a boot loader");
  }

  @Test
  void aGuessThatWasOverruledOnceStaysOverruled() throws Exception {
    assertEnded(built("system", "--boot-mode", "uefi"), 4, "--allow firmware");
    assertPasses(built("system", "--boot-mode", "uefi", "--allow", "firmware"));

    assertPasses(built("system", "--boot-mode", "uefi"));
    assertPasses(built("system"));
    assertEnded(built("table"), 4, "almost empty");
  }

  @Test
  void aLoaderOnAnyFatPartitionBootsByUefi() throws Exception {
    assertPasses(built("table dos '1M,1M\\n2M,29M'; code; x86; ext", "--boot-mode", "uefi"));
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
  void aContainerTemplateNeedsNoOption(String name) throws Exception {
    shell(FUNCTIONS + "mkdir t/etc; tar -C t -caf %s .".formatted(name));

    assertPasses(importing(directory.resolve(name)));
  }

  @Test
  void aCutContainerTemplateIsRefused() throws Exception {
    shell(
        FUNCTIONS
            + "mkdir t/etc; head -c 1M /dev/urandom >t/etc/z; tar -C t -c ./etc | head -c 512K"
            + " >ct.tar");

    assertEnded(importing(directory.resolve("ct.tar")), 4, "the archive is cut off");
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

  @ParameterizedTest
  @ValueSource(strings = {"zstd -q --long=28", "xz --lzma2=preset=0,dict=192MiB", "pzstd -q"})
  void aLargeWindowIsUnpacked(String packer) throws Exception {
    assertPasses(built("system"));
    String name = packer.startsWith("xz") ? "d.xz" : "d.zst";
    shell("%s <d >%s".formatted(packer, name));

    assertThat(importing(directory.resolve(name)).json().path("upToDate").asBoolean()).isTrue();
  }
}
