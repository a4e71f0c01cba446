package io.sealift.benchmark;

import io.sealift.benchmark.limit.LoopbackLimit;
import io.sealift.benchmark.measure.Requirement;
import io.sealift.benchmark.peer.Peer;
import io.sealift.benchmark.product.AgentCopy;
import io.sealift.benchmark.product.ApiCopy;
import io.sealift.benchmark.product.ImportsAndExports;
import io.sealift.benchmark.product.ScrubbedCopy;
import io.sealift.benchmark.version.DebianVersion;
import io.sealift.protocol.CopyMode;
import java.util.List;
import java.util.Optional;

/** What Sealift must reach. */
final class Requirements {
  private Requirements() {}

  /** For an image of random bytes in a memory file system. */
  static List<Requirement> speeds() {
    String verbatim = AgentCopy.nameOf(CopyMode.VERBATIM);
    String resealed = AgentCopy.nameOf(CopyMode.RESEALED);
    return List.of(
        new Requirement.Speed(verbatim, Peer.SOCAT.label(), 0.9, Optional.of(1.1)),
        new Requirement.Speed(resealed, Peer.OPENSSL.label(), 1.5, Optional.of(2.5)),
        new Requirement.Speed(resealed, Peer.QEMU_LUKS.label(), 4, Optional.empty()),
        new Requirement.Speed(resealed, Peer.RCLONE.label(), 6, Optional.empty()),
        new Requirement.Speed(resealed, Peer.RESTIC.label(), 10, Optional.empty()),
        new Requirement.Speed(
            ApiCopy.nameOf(CopyMode.RESEALED), Peer.OPENSSL.label(), 1, Optional.of(2.0)),
        new Requirement.Speed(
            ApiCopy.nameOf(CopyMode.RESEALED),
            LoopbackLimit.nameOf(LoopbackLimit.Sender.SENDFILE),
            0.5,
            Optional.empty()),
        new Requirement.Speed(
            ImportsAndExports.IMPORT, Peer.OPENSSL.label(), 1.5, Optional.empty()),
        new Requirement.Speed(
            ImportsAndExports.EXPORT, Peer.OPENSSL.label(), 1.5, Optional.empty()),
        new Requirement.Speed(
            ScrubbedCopy.nameOf(true), ScrubbedCopy.nameOf(false), 0.8, Optional.empty()),
        new Requirement.Limit(ImportsAndExports.IMPORT, false, 0.8),
        new Requirement.Limit(ImportsAndExports.EXPORT, false, 0.8));
  }

  /** For versions of a Debian disk, over a link of 100 Mbit/s. */
  static List<Requirement> versions() {
    String first = DebianVersion.OLDER.copiedBy(VersionRun.PRODUCT);
    return List.of(
        new Requirement.Sent(first, 0.45),
        new Requirement.Sent(DebianVersion.ADDED.copiedBy(VersionRun.PRODUCT), 0.07),
        new Requirement.Sent(DebianVersion.REBUILT.copiedBy(VersionRun.PRODUCT), 0.1),
        new Requirement.Speed(
            DebianVersion.SLIGHTLY.copiedBy(VersionRun.PRODUCT), first, 5, Optional.empty()));
  }

  /** Whether there is a required ratio to this program. */
  static boolean concern(Peer peer) {
    return speeds().stream()
        .anyMatch(
            each -> each instanceof Requirement.Speed speed && speed.peer().equals(peer.label()));
  }
}
