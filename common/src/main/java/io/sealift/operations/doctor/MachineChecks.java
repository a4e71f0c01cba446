package io.sealift.operations.doctor;

import io.sealift.model.WriteFailureCause;
import io.sealift.protocol.message.CheckResult;
import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.file.DiskReserve;
import io.sealift.runtime.file.WriteProbe;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.security.tls.CertificateExpiry;
import io.sealift.security.tls.Pem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;

/** Checks of a machine's disks, certificates and clock. They send nothing, and leave no file. */
public final class MachineChecks {
  /**
   * The clock skew at which the check fails. Sealift works with more, but then the logs of two
   * machines are hard to compare.
   */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

  private static final String CLOCK_REMEDY =
      "correct the clock, for example with: timedatectl set-ntp true";

  private MachineChecks() {}

  /**
   * Checks that the directory is writable, and that its disk has more than {@code reserveBytes}
   * bytes free.
   */
  public static CheckResult checkDisk(Path directory, long reserveBytes) throws IOException {
    try {
      directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
    } catch (NoSuchFileException e) {
      return CheckResult.failed(
          "disk",
          directory + " does not exist",
          "mount its disk; on a new machine, start the service");
    } catch (AccessDeniedException e) {
      String user = EffectiveUser.name();
      String text = "user %s may not write to %s".formatted(user, directory);
      return ServiceUser.NAME.equals(user)
          ? CheckResult.failed("disk", text, "give the directory to this user")
          : CheckResult.notChecked("disk", text);
    } catch (FileSystemException e) {
      return unwritable(directory, e.getReason());
    }
    Optional<WriteFailureCause> writeFailure = WriteProbe.failureCause(directory);
    if (writeFailure.isPresent() && writeFailure.get() != WriteFailureCause.FULL) {
      return unwritable(
          directory,
          writeFailure.get() == WriteFailureCause.READ_ONLY
              ? "Read-only file system"
              : "a trial write has failed");
    }
    DiskReserve diskReserve = new DiskReserve(directory, reserveBytes);
    Optional<String> shortage =
        diskReserve
            .shortage()
            .or(() ->
                writeFailure.equals(Optional.of(WriteFailureCause.FULL))
                    ? Optional.of(directory + " has no space, inodes or quota left")
                    : Optional.empty());
    return shortage.isPresent()
        ? CheckResult.failed(
            "disk", shortage.get(), "delete old images or other files, or enlarge the disk")
        : CheckResult.ok(
            "disk",
            "%s is writable, and %s are free%s"
                .formatted(
                    directory,
                    ByteSize.formatRounded(diskReserve.freeBytes()),
                    reserveBytes == 0 ? "" : " beyond its reserve"));
  }

  private static CheckResult unwritable(Path directory, String reason) {
    return CheckResult.failed(
        "disk",
        "cannot write to %s: %s".formatted(directory, reason),
        "look for disk errors with dmesg, repair the file system, mount it for writing, and restart"
            + " the service");
  }

  /**
   * Checks the validity period of the first certificate in a PEM file. A certificate that is not
   * valid yet indicates a wrong clock.
   */
  public static CheckResult checkCertificate(Path file, Instant now) throws IOException {
    file.getFileSystem().provider().checkAccess(file, AccessMode.READ);
    X509Certificate certificate = Pem.certificates(file).get(0);
    if (certificate.getNotBefore().toInstant().isAfter(now)) {
      return CheckResult.failed(
          "clock",
          "the date here is %s, before this machine's certificate was issued"
              .formatted(LocalDate.ofInstant(now, ZoneOffset.UTC)),
          CLOCK_REMEDY);
    }
    String text = file + " " + CertificateExpiry.describe(CertificateExpiry.of(certificate), now);
    return CertificateExpiry.of(certificate).isAfter(now)
        ? CheckResult.ok("certificate", text)
        : CheckResult.failed(
            "certificate",
            text,
            "if today is not %s, set the clock; otherwise %s"
                .formatted(LocalDate.ofInstant(now, ZoneOffset.UTC), CertificateExpiry.REMEDY));
  }

  /**
   * Checks the clock skew between this machine and the head office.
   *
   * @param clockOffset how far this machine's clock is ahead; empty if unknown
   */
  public static CheckResult checkClock(Optional<Duration> clockOffset) {
    if (clockOffset.isEmpty()) {
      return CheckResult.notChecked("clock", "the head office's time is not known");
    }
    Duration skew = clockOffset.get().abs();
    return skew.compareTo(CLOCK_TOLERANCE) < 0
        ? CheckResult.ok("clock", "agrees with the head office's")
        : CheckResult.failed(
            "clock",
            "is %d minutes %s the head office's"
                .formatted(
                    skew.plusSeconds(30).toMinutes(),
                    clockOffset.get().isNegative() ? "behind" : "ahead of"),
            CLOCK_REMEDY);
  }
}
