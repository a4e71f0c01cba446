package io.sealift.client.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;

/**
 * File types that people use for disk images, recognized by their first or last bytes. For a type
 * that Sealift cannot import directly, the constant holds a shell command with which the user can
 * extract the disk.
 */
public enum FileKind {
  QCOW2("qcow2", "", "", at(0, "QFI\u00fb")),
  VMDK(
      "vmdk",
      "",
      "",
      at(0, "KDMV"),
      at(0, VmdkInspection.VMFS_SPARSE),
      at(0, VmdkInspection.SE_SPARSE),
      at(0, "# Disk Descriptor")),
  VHD("vhd", "", "", at(0, "conectix"), at(-512, "conectix")),
  /** Hyper-V's successor to the VHD format. */
  VHDX("vhdx", "", "", at(0, "vhdxfile")),
  /** VirtualBox's format. */
  VDI("vdi", "", "", at(64, "\u007f\u0010\u00da\u00be")),
  /** An old format of QEMU. */
  QED("qed", "qemu-img convert -f qed -O raw %s %s", ".raw", at(0, "QED\0")),
  /** The format of Parallels Desktop. */
  PARALLELS(
      "parallels",
      "qemu-img convert -f parallels -O raw %s %s",
      ".raw",
      at(0, "WithoutFreeSpace"),
      at(0, "WithouFreSpacExt")),
  /** Apple's disk image format for macOS. */
  DMG("dmg", "qemu-img convert -f dmg -O raw %s %s", ".raw", at(-512, "koly\0\0\0\u0004")),
  /** A backup of Proxmox VE. */
  VMA("a Proxmox backup", "vma extract %s %s", ".disks", at(0, "VMA\0")),
  /** The format of Android's flash tools. */
  ANDROID_SPARSE(
      "an Android sparse image", "simg2img %s %s", ".raw", at(0, ":\u00ff&\u00ed\u0001\0")),
  /** An encrypted disk. With {@code --format raw} it is imported without decrypting it. */
  LUKS(
      "a LUKS volume",
      "cryptsetup open --readonly %s disk && sealift image import /dev/mapper/disk ...",
      "",
      at(0, "LUKS\u00ba\u00be")),
  /** An OVF descriptor: XML that describes a VM and refers to separate disk files. */
  OVF("an OVF description", "grep href %s", "", at(0, "<?xml ")),
  /** An HTML file, typically a server's error page that was downloaded instead of the image. */
  HTML(
      "a web page",
      "curl --fail --location -o %s URL",
      "",
      at(0, "<!DOCTYPE "),
      at(0, "<!doctype "),
      at(0, "<html")),
  /** The small text that a checkout without Git LFS leaves in place of a large file. */
  GIT_LFS("a Git LFS pointer", "git lfs pull --include %s", "", at(0, "version https://git-lfs")),
  /** An archive. OVA files are tar archives, too. */
  TAR("tar", "tar xf %s", "", at(257, "ustar")),
  ZIP("zip", "unzip %s", "", at(0, "PK\u0003\u0004")),
  SEVEN_ZIP("7z", "7z x %s", "", at(0, "7z\u00bc\u00af'\u001c")),
  RAR("rar", "unrar x %s", "", at(0, "Rar!\u001a\u0007")),
  GZIP("gzip", "gzip -dc %s > %s", "", at(0, "\u001f\u008b\u0008")),
  XZ("xz", "xz -dc %s > %s", "", at(0, "\u00fd7zXZ\0")),
  /** Zstandard. The second magic number ends those of skippable frames, with which pzstd starts. */
  ZSTD("zstd", "zstd -dc %s > %s", "", at(0, "(\u00b5/\u00fd"), at(1, "*M\u0018")),
  BZIP2("bzip2", "bzip2 -dc %s > %s", "", at(4, "1AY&SY"), at(4, "\u0017rE8P\u0090")),
  LZ4("lz4", "lz4 -dc %s > %s", "", at(0, "\u0004\"M\u0018"));

  private static final Pattern COMPRESSED_TAR =
      Pattern.compile("(?i).+\\.(tar\\.[a-z0-9]+|tgz|txz|tzst|tbz2?)");
  private static final Pattern TAR_CHECKSUM = Pattern.compile(" *[0-7]+[ \\x00]+");
  private static final Pattern SHELL_SAFE_WORD =
      Pattern.compile("[A-Za-z0-9_./][A-Za-z0-9_./+=:@%-]*");

  private final String label;
  private final String command;
  private final String suffix;

  @SuppressWarnings("ImmutableEnumChecker") // List.of returns immutable lists.
  private final List<MagicNumber> magicNumbers;

  FileKind(String label, String command, String suffix, MagicNumber... magicNumbers) {
    this.label = label;
    this.command = command;
    this.suffix = suffix;
    this.magicNumbers = List.of(magicNumbers);
  }

  /**
   * Bytes that identify a file type.
   *
   * @param offset counted from the end of the file if negative
   */
  private record MagicNumber(long offset, String bytes) {}

  private static MagicNumber at(long offset, String bytes) {
    return new MagicNumber(offset, bytes);
  }

  /** Returns all kinds with a magic number that the file matches. */
  public static List<FileKind> of(BoundedImageReader reader)
      throws IOException, ImageRefusedException {
    List<FileKind> kinds = new ArrayList<>();
    for (FileKind kind : values()) {
      for (MagicNumber magic : kind.magicNumbers) {
        if (reader.hasSignature(
            magic.offset < 0 ? reader.size() + magic.offset : magic.offset, magic.bytes)) {
          kinds.add(kind);
          break;
        }
      }
    }
    if (kinds.isEmpty() && hasTarHeader(reader)) {
      kinds.add(TAR);
    }
    return kinds;
  }

  /** Recognizes tar's oldest format (v7), which has no magic number, by its header's checksum. */
  private static boolean hasTarHeader(BoundedImageReader reader)
      throws IOException, ImageRefusedException {
    byte[] header = reader.readPadded(0, TarConstants.DEFAULT_RCDSIZE).array();
    return TAR_CHECKSUM
            .matcher(
                new String(header, TarConstants.CHKSUM_OFFSET, TarConstants.CHKSUMLEN, ISO_8859_1))
            .matches()
        && TarUtils.verifyCheckSum(header);
  }

  /** Whether this is the name of a compressed tar archive. */
  public static boolean isCompressedTar(String name) {
    return COMPRESSED_TAR.matcher(name).matches();
  }

  public String label() {
    return label;
  }

  /** The format to import the file as, if it can be imported. */
  public Optional<ImageFormat> format() {
    return ImageFormat.ofLabel(label);
  }

  /**
   * Shell command that extracts the disk from this file. Empty if the file can be imported
   * directly.
   */
  public String unpackCommand(Path file) {
    String name = file.toString();
    FileKind kind = isCompressedTar(name) ? TAR : this;
    return kind.command.formatted(quoted(name), quoted(kind.outputName(name)));
  }

  /**
   * Derives the extracted file's name by replacing the extension with this type's suffix. The
   * result always differs from {@code file}.
   */
  private String outputName(String file) {
    int dot = file.lastIndexOf('.');
    String stem = dot > file.lastIndexOf('/') + 1 ? file.substring(0, dot) : file;
    String output = stem.endsWith(suffix) ? stem : stem + suffix;
    return output.equals(file) ? file + ".raw" : output;
  }

  private static String quoted(String file) {
    if (SHELL_SAFE_WORD.matcher(file).matches()) {
      return file;
    }
    String path = file.startsWith("-") ? "./" + file : file;
    return "'" + path.replace("'", "'\\''") + "'";
  }
}
