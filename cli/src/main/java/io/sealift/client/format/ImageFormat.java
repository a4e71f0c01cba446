package io.sealift.client.format;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The disk image formats that can be imported. Other formats are refused, even if {@code qemu-img}
 * supports them.
 */
public enum ImageFormat {
  /** A byte-for-byte copy of the disk, without headers or metadata. */
  RAW("raw"),
  /** QEMU's copy-on-write format, versions 2 and 3. */
  QCOW2("qcow2"),
  /**
   * VMware's disk format. The single-file variants {@code monolithicSparse} and {@code
   * streamOptimized} are supported.
   */
  VMDK("vmdk"),
  /**
   * The disk format of Virtual PC and early Hyper-V. Both fixed-size and dynamically growing files
   * are supported.
   */
  VHD("vpc"),
  /**
   * Hyper-V's disk format. Both fixed-size and dynamically growing files are supported, if their
   * logical sectors have 512 bytes.
   */
  VHDX("vhdx"),
  /** VirtualBox's disk format. Both fixed-size and dynamically growing files are supported. */
  VDI("vdi");

  private final String driver;

  ImageFormat(String driver) {
    this.driver = driver;
  }

  /** The format's name in {@code qemu-img}. */
  String driver() {
    return driver;
  }

  /** The format's name for users. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<ImageFormat> ofLabel(String label) {
    return Arrays.stream(values()).filter(format -> format.label().equals(label)).findFirst();
  }

  /** Finds a format by the extension of a file's name. */
  public static Optional<ImageFormat> ofFileName(String name) {
    return Arrays.stream(values())
        .filter(format -> name.toLowerCase(Locale.ROOT).endsWith("." + format.label()))
        .findFirst();
  }
}
