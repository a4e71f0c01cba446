package io.sealift.coordinator.alibaba.ecs;

import io.sealift.coordinator.alibaba.rpc.RpcException;
import io.sealift.coordinator.alibaba.rpc.RpcParameters;
import io.sealift.coordinator.rules.ExportRules;
import io.sealift.coordinator.state.ImageProfile.Traits;
import io.sealift.copy.AccountId;
import io.sealift.protocol.BucketFile;
import io.sealift.protocol.FileInspection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the file parameters of {@code ImportImage} and {@code ExportImage}, and creates errors
 * about files.
 */
final class ImportedFiles {
  private static final Map<String, String> SUFFIXES =
      Map.of("raw", "raw", "img", "raw", "vhd", "vhd", "qcow2", "qcow2", "vmdk", "vmdk");
  private static final long GIBIBYTE = 1L << 30;
  private static final int MOST_GIBIBYTES = 2048;

  private ImportedFiles() {}

  /** Returns the files. The system disk is first. */
  static List<BucketFile> of(AccountId account, RpcParameters given) {
    List<BucketFile> files = new ArrayList<>();
    List<RpcParameters> mappings = given.objects("DiskDeviceMapping");
    if (mappings.isEmpty()) {
      throw RpcException.missing("DiskDeviceMapping.1.OSSBucket");
    }
    for (RpcParameters mapping : mappings) {
      String prefix = "DiskDeviceMapping.%d.".formatted(files.size() + 1);
      String bucket =
          mapping.text("OSSBucket").orElseThrow(() -> RpcException.missing(prefix + "OSSBucket"));
      String object =
          mapping.text("OSSObject").orElseThrow(() -> RpcException.missing(prefix + "OSSObject"));
      if (!BucketFile.BUCKET.matcher(bucket).matches()) {
        throw malformed("InvalidOSSBucket.Malformed", "OSSBucket");
      }
      if (!isPlain(object)) {
        throw malformed("InvalidOSSObject.Malformed", "OSSObject");
      }
      files.add(
          new BucketFile(
              account,
              bucket,
              object,
              format(mapping, object),
              diskBytes(mapping, files.isEmpty())));
    }
    return files;
  }

  private static boolean isPlain(String object) {
    return Arrays.stream(object.split("/", -1))
        .noneMatch(part -> part.isEmpty() || part.startsWith(".") || part.contains("\\"));
  }

  private static String format(RpcParameters mapping, String object) {
    Optional<String> named = mapping.text("Format").map(text -> text.toLowerCase(Locale.ROOT));
    if (named.isPresent()) {
      if (!ExportRules.FORMATS.contains(named.get())) {
        throw malformed("InvalidImageFormat.Malformed", "Format");
      }
      return named.get();
    }
    // The format is never guessed from the content, because the guest controls the first bytes of a
    // raw disk.
    String suffix = object.substring(object.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    return Optional.ofNullable(SUFFIXES.get(suffix))
        .orElseThrow(
            () ->
                new RpcException(
                    400,
                    "UnsupportedSuffix.OSSObject",
                    "The suffix of the specified OSSObject is not supported; name its Format."));
  }

  private static Optional<Long> diskBytes(RpcParameters mapping, boolean system) {
    for (String name : new String[] {"DiskImageSize", "DiskImSize"}) {
      Optional<String> text = mapping.text(name);
      if (text.isPresent()) {
        if (!text.get().matches("[1-9][0-9]{0,3}")
            || Integer.parseInt(text.get()) > MOST_GIBIBYTES) {
          throw size(system ? 0 : 1, "The disk's size must be 1 to 2048 GiB.");
        }
        return Optional.of(Integer.parseInt(text.get()) * GIBIBYTE);
      }
    }
    return Optional.empty();
  }

  private static RpcException size(int index, String message) {
    return new RpcException(400, index == 0 ? "InvalidImageSize" : "InvalidDataDiskSize", message);
  }

  private static RpcException malformed(String code, String parameter) {
    return new RpcException(400, code, "The specified %s is wrongly formed.".formatted(parameter));
  }

  /** Returns the format of an export. The default is {@code raw}. */
  static String exportFormat(RpcParameters given) {
    return given.text("ImageFormat").map(text -> text.toLowerCase(Locale.ROOT)).orElse("raw");
  }

  static Traits traits(RpcParameters given) {
    return new Traits(
        Optional.empty(),
        given.text("Platform"),
        given.oneOf("OSType", malformed("InvalidOSType.Malformed", "OSType"), "linux", "windows"),
        given.oneOf(
            "Architecture",
            malformed("InvalidArchitecture.Malformed", "Architecture"),
            Traits.ARCHITECTURES.toArray(String[]::new)),
        given
            .oneOf(
                "BootMode",
                malformed("InvalidBootMode.Malformed", "BootMode"),
                Traits.BOOT_MODES.toArray(String[]::new))
            .or(() -> Traits.defaultBootMode(given.text("Architecture"))),
        given.oneOf(
            "LicenseType",
            new RpcException(
                400,
                "InvalidLicenseType.NotSupported",
                "The specified LicenseType is not supported."),
            "Auto",
            "Aliyun",
            "BYOL"),
        given.oneOf(
            "Features.NvmeSupport",
            malformed("InvalidParameter.Malformed", "Features.NvmeSupport"),
            "supported",
            "unsupported"),
        given.oneOf(
            "Features.ImdsSupport",
            malformed("InvalidParameter.FeaturesImdsSupport", "Features.ImdsSupport"),
            "v1",
            "v2"),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the tags of an imported image. Refuses keys that differ only in case. */
  static Map<String, String> tags(RpcParameters given) {
    Set<String> keys = new HashSet<>();
    for (RpcParameters tag : given.objects("Tag")) {
      String key = tag.text("Key").or(() -> tag.text("key")).orElse("");
      if (!keys.add(key.toLowerCase(Locale.ROOT))) {
        throw new RpcException(
            403,
            "TagKey.Duplication",
            "The specified tag keys are the same but for the case of their letters.");
      }
    }
    return EcsServices.tags(given);
  }

  /** Converts a problem that an agent found to an error of the interface. */
  static RpcException refusal(FileInspection.Problem problem) {
    return switch (problem.kind()) {
      case NO_DIRECTORY ->
          new RpcException(
              400,
              "InvalidRegion.NotSupport",
              "The specified region has no directory to import from and export to.");
      case NO_BUCKET ->
          new RpcException(
              400,
              "InvalidOSSBucket.NotFound",
              "The specified OSSBucket does not exist: %s.".formatted(problem.reason()));
      case NO_OBJECT ->
          new RpcException(
              400,
              "InvalidOSSObject.NotFound",
              "The specified OSSObject does not exist: %s.".formatted(problem.reason()));
      case FORMAT ->
          new RpcException(
              400,
              "InvalidImageFormat.Malformed",
              "The specified image is not accepted: %s.".formatted(problem.reason()));
      case NO_CONVERSION ->
          new RpcException(
              400,
              "InvalidImageFormat.RegionNotSupported",
              "The specified image format is not supported in the region: %s."
                  .formatted(problem.reason()));
      case SIZE ->
          size(problem.index(), "The specified size is not valid: %s.".formatted(problem.reason()));
    };
  }
}
