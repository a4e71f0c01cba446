package io.sealift.client.input;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import io.sealift.client.format.ImageFormat;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.message.TextSanitizer;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The disks and the firmware of the machine in an OVF file: DMTF DSP0243, sections 7.1 and 9.1. */
final class OvfDescription {
  private static final Pattern UNITS =
      Pattern.compile("(|kilo|mega|giga|tera)bytes?(?:\\*(2|10)\\^([0-9]{1,2}))?");
  private static final Pattern LINUX =
      Pattern.compile("linux|debian|ubuntu|rhel|redhat|centos|fedora|sles|suse");
  private static final List<String> UNIT_PREFIXES = List.of("", "kilo", "mega", "giga", "tera");
  private static final Pattern DISK_RESOURCE = Pattern.compile("(?:ovf:)?/disk/(.+)");

  /** The OVF {@code ResourceType} codes for "disk drive" and "logical disk". */
  private static final Set<String> HARD_DISK_RESOURCE_TYPES = Set.of("17", "31");

  private final List<XmlElement> elements;

  /**
   * A disk as the OVF file declares it.
   *
   * @param format the URL by which OVF identifies the disk file's format, such as that of the VMDK
   *     specification; an empty string if none is given
   * @param file the file with the disk's content; empty for a blank disk
   */
  record VirtualDisk(String id, long capacityBytes, String format, Optional<FileReference> file) {
    Optional<ImageFormat> statedFormat() {
      if (format.contains("vmdk")) {
        return Optional.of(ImageFormat.VMDK);
      }
      return format.contains("qcow") ? Optional.of(ImageFormat.QCOW2) : Optional.empty();
    }

    String name() {
      return TextSanitizer.of(file.map(FileReference::href).orElse(id));
    }
  }

  /**
   * The file of a disk.
   *
   * @param sizeBytes the file's stored size, summed over all its chunks
   */
  record FileReference(String href, Optional<Long> sizeBytes, boolean isGzip, boolean isChunked) {}

  OvfDescription(byte[] xml) throws ImageRefusedException {
    elements = XmlElement.parse(xml);
    refuseIf(
        elementsNamed("VirtualSystem").count() > 1,
        "it describes several machines; export each one as its own OVA");
  }

  /**
   * Returns the disks in the order in which the machine attaches them. Refuses a file with no disk,
   * or with more than an image can have (17).
   */
  List<VirtualDisk> disks() throws ImageRefusedException {
    // Disks are normally listed in <DiskSection>, but oVirt writes <Section> with a type attribute.
    // Accept both.
    List<XmlElement> diskElements =
        Stream.concat(elementsNamed("Disk"), elementsNamed("SharedDisk"))
            .filter(disk -> disk.parent().endsWith("Section"))
            .toList();
    refuseIf(
        diskElements.isEmpty(),
        "its OVF file describes no disk; unpack the archive with tar, and import the disk's file");
    refuseIf(
        diskElements.size() > SnapshotGeometry.MAX_DISKS,
        "it has %d disks, and an image can have %d",
        diskElements.size(),
        SnapshotGeometry.MAX_DISKS);
    Map<String, VirtualDisk> disks = new LinkedHashMap<>();
    for (XmlElement disk : diskElements) {
      String id = disk.attribute("diskId").orElse("number " + disks.size());
      try {
        refuseIf(disks.containsKey(id), "the OVF file describes it twice");
        refuseIf(
            disk.attribute("parentRef").isPresent(),
            "it contains only changes to another disk; export the machine without snapshots");
        disks.put(
            id,
            new VirtualDisk(
                id, capacity(disk), disk.attribute("format").orElse(""), fileReference(disk)));
      } catch (ImageRefusedException e) {
        throw new ImageRefusedException("disk %s: %s".formatted(id, e.getMessage()));
      }
    }
    for (Map<String, String> item : hardwareItems()) {
      String resource = item.getOrDefault("HostResource", "");
      boolean isFile =
          HARD_DISK_RESOURCE_TYPES.contains(item.getOrDefault("ResourceType", ""))
              && resource.contains("/file/");
      refuseIf(
          isFile || diskIdOf(item).filter(id -> !disks.containsKey(id)).isPresent(),
          "disk %s: the machine uses it, but the OVF file does not describe it",
          diskIdOf(item).orElse(resource));
    }
    return inOrderOfAttachment(disks.values());
  }

  /**
   * Sorts the disks of each controller by their addresses. Controllers keep the order of their
   * first disks.
   */
  private List<VirtualDisk> inOrderOfAttachment(Collection<VirtualDisk> disks) {
    Map<String, Map<String, String>> drives = new HashMap<>();
    hardwareItems().forEach(item -> diskIdOf(item).ifPresent(id -> drives.putIfAbsent(id, item)));
    BiFunction<VirtualDisk, String, String> property =
        (disk, name) -> drives.getOrDefault(disk.id(), Map.of()).getOrDefault(name, "");
    Map<String, List<VirtualDisk>> byController = new LinkedHashMap<>();
    disks.forEach(disk ->
        byController
            .computeIfAbsent(property.apply(disk, "Parent"), any -> new ArrayList<>())
            .add(disk));
    Comparator<VirtualDisk> byAddress =
        Comparator.comparing(
            disk -> property.apply(disk, "AddressOnParent"),
            Comparator.comparing(String::isEmpty)
                .thenComparingInt(String::length)
                .thenComparing(Comparator.naturalOrder()));
    return byController.values().stream()
        .flatMap(attached -> attached.stream().sorted(byAddress))
        .toList();
  }

  /** Returns the VM's hardware items, each as a map from child element name to text. */
  private List<Map<String, String>> hardwareItems() {
    List<Map<String, String>> items = new ArrayList<>();
    for (XmlElement element : elements) {
      if (element.name().endsWith("Item")) {
        items.add(new HashMap<>());
      } else if (element.parent().endsWith("Item")) {
        items.getLast().put(element.name(), element.text().toString().strip());
      }
    }
    return items;
  }

  private static Optional<String> diskIdOf(Map<String, String> item) {
    Matcher matcher = DISK_RESOURCE.matcher(item.getOrDefault("HostResource", ""));
    return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Returns the firmware, if the extensions of VMware or VirtualBox state it. */
  Optional<Firmware> firmware() {
    return Stream.concat(
            valuesOf(
                Stream.concat(elementsNamed("Config"), elementsNamed("ExtraConfig")), "firmware"),
            elementsNamed("Firmware").flatMap(firmware -> firmware.attribute("type").stream()))
        .filter(firmware -> firmware.matches("(?i)bios|u?efi.*"))
        .map(firmware -> firmware.equalsIgnoreCase("bios") ? Firmware.BIOS : Firmware.UEFI)
        .findFirst();
  }

  /**
   * Returns true if the OVF declares a Windows guest, false for a Linux guest, and otherwise empty.
   */
  Optional<Boolean> isWindows() {
    return Stream.concat(
            elementsNamed("OperatingSystemSection")
                .flatMap(system -> system.attribute("osType").stream()),
            elementsNamed("OSType").map(type -> type.text().toString().strip()))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(name -> name.startsWith("win") || LINUX.matcher(name).find())
        .map(name -> name.startsWith("win"))
        .findFirst();
  }

  private long capacity(XmlElement disk) throws ImageRefusedException {
    String amount = disk.attribute("capacity").orElse("");
    if (amount.startsWith("${") && amount.endsWith("}")) {
      amount =
          valuesOf(elementsNamed("Property"), amount.substring(2, amount.length() - 1))
              .findFirst()
              .orElse(amount);
    }
    String unit = disk.attribute("capacityAllocationUnits").orElse("byte");
    Matcher unitMatcher = UNITS.matcher(unit.replace(" ", "").toLowerCase(Locale.ROOT));
    refuseIf(!unitMatcher.matches(), "its capacity has the unknown unit \"%s\"", unit);
    BigInteger bytes =
        BigInteger.valueOf(parseNumber("capacity", amount))
            .shiftLeft(10 * UNIT_PREFIXES.indexOf(unitMatcher.group(1)));
    if (unitMatcher.group(2) != null) {
      bytes =
          bytes.multiply(
              new BigInteger(unitMatcher.group(2)).pow(Integer.parseInt(unitMatcher.group(3))));
    }
    refuseIf(
        bytes.compareTo(BigInteger.valueOf(SnapshotGeometry.MAX_SIZE_BYTES)) > 0,
        "its capacity is more than 32 TiB");
    return bytes.longValueExact();
  }

  private Optional<FileReference> fileReference(XmlElement disk) throws ImageRefusedException {
    Optional<String> id = disk.attribute("fileRef");
    if (id.isEmpty()) {
      return Optional.empty();
    }
    List<XmlElement> files =
        elementsNamed("File")
            .filter(file -> file.parent().equals("References") && file.attribute("id").equals(id))
            .toList();
    refuseIf(files.size() != 1, "the OVF file has %d files with the id %s", files.size(), id.get());
    XmlElement file = files.get(0);
    String compression = file.attribute("compression").orElse("identity");
    refuseIf(
        !Set.of("identity", "gzip").contains(compression),
        "it has the unknown compression \"%s\"",
        compression);
    return Optional.of(
        new FileReference(
            file.attribute("href").orElse(id.get()),
            parseSize(file, "size"),
            compression.equals("gzip"),
            parseSize(file, "chunkSize").isPresent()));
  }

  /**
   * Parses a size attribute. Returns empty for 0 and -1, which some programs write for an unknown
   * size.
   */
  private static Optional<Long> parseSize(XmlElement file, String attribute)
      throws ImageRefusedException {
    Optional<String> text = file.attribute(attribute).filter(value -> !value.matches("0|-1"));
    return text.isEmpty() ? Optional.empty() : Optional.of(parseNumber(attribute, text.get()));
  }

  private static long parseNumber(String attribute, String text) throws ImageRefusedException {
    refuseIf(
        !text.matches("0*+[0-9]{1,18}"), "its %s \"%s\" is no positive number", attribute, text);
    return Long.parseLong(text);
  }

  private static Stream<String> valuesOf(Stream<XmlElement> settings, String key) {
    return settings
        .filter(setting -> setting.attribute("key").equals(Optional.of(key)))
        .flatMap(setting -> setting.attribute("value").stream());
  }

  private Stream<XmlElement> elementsNamed(String name) {
    return elements.stream().filter(element -> element.name().equals(name));
  }
}
