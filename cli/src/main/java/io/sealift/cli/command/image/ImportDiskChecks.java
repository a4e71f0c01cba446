package io.sealift.cli.command.image;

import io.sealift.client.ApiClient;
import io.sealift.client.disk.LocalDisk;
import io.sealift.client.format.DiskInspection;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.TransferApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Refuses the broken disks of an import, and explains the expensive ones. Not thread-safe. */
final class ImportDiskChecks {
  /** A rebuilt system shares far more of its data with the version before. */
  private static final int LOW_SHARE_PERCENT = 25;

  private final List<DiskInspection> inspections = new ArrayList<>();

  ImportDiskChecks(List<LocalDisk> localDisks) throws IOException, ImageRefusedException {
    for (LocalDisk disk : localDisks) {
      inspections.add(new DiskInspection(disk));
    }
  }

  /** Adds the findings that the coordinator compares with the version before. */
  ImportRequest withFindings(ImportRequest request) throws IOException, ImageRefusedException {
    return request.withFindings(
        Optional.of(inspections.get(0).addTo(request.findings().orElse(BootFindings.NONE))));
  }

  /**
   * Refuses a disk that is not whole or not at rest. The disks of an existing version pass, so that
   * they can still seed or repair a site.
   */
  void requireNoDefects(ApiClient client, ImportRequest request, boolean allowsTruncated)
      throws IOException, ImageRefusedException, InterruptedException {
    for (int index = 0; index < inspections.size(); index++) {
      Optional<String> defect = inspections.get(index).findDefect(allowsTruncated);
      if (defect.isPresent()
          && client
              .call(TransferApi.CHECK_IMPORT, request)
              .outcome()
              .is(ImportAnswer.Outcome.NEW_VERSION)) {
        throw new ImageRefusedException(prefix(index) + defect.get() + ", or add --force");
      }
    }
  }

  /** Warns if a new version costs the sites far more traffic than its changed files would. */
  void warnIfCostly(ImportRequest request, ImportAnswer response, UserMessages messages)
      throws IOException, ImageRefusedException {
    for (int index = 0; index < inspections.size(); index++) {
      long bytes = request.disks().get(index).sketch().map(DiskSketch::dataBytes).orElse(0L);
      if (bytes < DiskInspection.WARNING_THRESHOLD_BYTES) {
        continue;
      }
      Optional<String> waste = inspections.get(index).describeWastedSpace(bytes);
      if (waste.isPresent()) {
        messages.warn(prefix(index) + "sites receive needless data: " + waste.get());
      } else if (index == 0 && response.sharedPercent().orElse(100) < LOW_SHARE_PERCENT) {
        messages.warn(
            "most of the disk's %s differ from the version before, so sites may receive them whole: %s"
                .formatted(QuantityFormat.bytes(bytes), inspections.get(0).causeOfDifference()));
      }
    }
  }

  private String prefix(int index) {
    return inspections.size() == 1 ? "" : "disk %d: ".formatted(index);
  }
}
