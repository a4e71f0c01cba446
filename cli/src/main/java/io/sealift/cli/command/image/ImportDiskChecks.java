package io.sealift.cli.command.image;

import io.sealift.client.ApiClient;
import io.sealift.client.disk.LocalDisk;
import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.report.QuantityFormat;
import io.sealift.client.report.UserMessages;
import io.sealift.client.volume.DiskInspection;
import io.sealift.client.volume.FirmwareDetector;
import io.sealift.client.volume.Flaw;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.TransferApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Refuses the broken disks of an import, and explains the expensive ones. Not thread-safe. */
final class ImportDiskChecks {
  /** A rebuilt system shares far more of its data with the version before. */
  private static final int LOW_SHARE_PERCENT = 25;

  private final List<DiskInspection> inspections = new ArrayList<>();
  private final List<Flaw> flaws = new ArrayList<>();
  private final ImportAnswer check;
  private final Set<DiskCheck> allowed;

  /**
   * Inspects the disks.
   *
   * @param check the coordinator's answer to a dry run, which lists the inherited defects
   * @param allowed the checks that the user allows to fail
   */
  ImportDiskChecks(List<LocalDisk> localDisks, ImportAnswer check, Set<DiskCheck> allowed)
      throws IOException, ImageRefusedException {
    this.check = check;
    this.allowed = allowed;
    for (LocalDisk disk : localDisks) {
      inspections.add(new DiskInspection(BoundedImageReader.of(disk)));
    }
    for (int index = 0; index < inspections.size(); index++) {
      for (Flaw flaw : inspections.get(index).findFlaws()) {
        flaws.add(flaw.withPrefix(prefix(index)));
      }
    }
  }

  /** Adds the firmware that the disks need to what an OVA has declared. */
  BootFindings withFirmware(BootFindings declared) {
    return declared
        .withOnlyFirmware(FirmwareDetector.onlyFirmware(inspections))
        .withBootsBothWays(FirmwareDetector.bootsBothWays(inspections.get(0)));
  }

  /** Adds the findings that the coordinator compares with the version before. */
  ImportRequest withFindings(ImportRequest request) throws IOException, ImageRefusedException {
    BootFindings findings =
        inspections
            .get(0)
            .addTo(
                request.findings().orElse(BootFindings.NONE),
                flaws.stream().map(Flaw::defect).limit(DiskLayout.MAX_ENTRIES).toList());
    return request
        .withFindings(Optional.of(findings))
        .withAllow(allowed.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(allowed)));
  }

  /**
   * Refuses a disk that is not whole or not at rest, unless the version before has the same defect.
   * The disks of an existing version pass, so that they can still seed or repair a site.
   */
  void requireNoDefects(ApiClient client, ImportRequest request)
      throws IOException, ImageRefusedException, InterruptedException {
    Optional<Flaw> flaw =
        flaws.stream()
            .filter(each -> !allowed.contains(each.check()) && !isInherited(each))
            .findFirst();
    // The defect is the likely cause of any difference from the version before, so it is named
    // first.
    ImportRequest uncompared = request.withForce(true);
    if (flaw.isPresent()
        && client.call(TransferApi.CHECK_IMPORT, uncompared).outcome()
            == ImportAnswer.Outcome.NEW_VERSION) {
      throw new ImageRefusedException(
          "%s, or add %s".formatted(flaw.get().message(), flaw.get().check().option()));
    }
  }

  private boolean isInherited(Flaw flaw) {
    return check.allowedDefects().orElse(List.of()).stream()
        .anyMatch(defect -> defect.covers(flaw.defect()));
  }

  /**
   * Warns of what a new version has inherited, and of what may keep its VMs from booting. Says what
   * was not checked.
   */
  void explain(ImportRequest request, UserMessages messages)
      throws IOException, ImageRefusedException {
    flaws.stream()
        .filter(flaw -> !allowed.contains(flaw.check()))
        .forEach(flaw -> messages.warn("as in the version before, " + flaw.message()));
    DiskInspection system = inspections.get(0);
    system.findBootObstacles(request.bootMode().map(Firmware::valueOf)).forEach(messages::warn);
    for (int index = 1; index < inspections.size(); index++) {
      if (!system.isBootable() && inspections.get(index).isBootable()) {
        messages.warn(
            "VMs boot from disk 0, but only disk %d has a boot loader; name its file first, and the other with --data-disk"
                .formatted(index));
      }
    }
    system.describeUnchecked().ifPresent(messages);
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
