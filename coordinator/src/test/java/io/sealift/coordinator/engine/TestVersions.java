package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ReleaseNumber;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.publisher.PublisherKey;
import io.sealift.protocol.publisher.PublisherSignature;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The records about versions and rules, by the name of their golden files. */
final class TestVersions {
  private static final ImageNameId WEB = new ImageNameId(new AccountId("acme"), "web");

  private TestVersions() {}

  private static FollowingHost follower() {
    return new FollowingHost(
        WEB,
        WEB.account(),
        new HostReportApi.HostReport(
            "web",
            TestEntities.SOUTH,
            "pve1",
            "web-proxmox",
            true,
            Optional.of(7),
            Optional.of("no space"),
            Optional.of(new ProgramRelease(new ReleaseNumber("0.1.0"), LocalDate.of(2027, 1, 1)))),
        TestEntities.AT);
  }

  private static ReplicationRule rule() {
    return new ReplicationRule(
        true,
        List.of(
            new ReplicationRule.Target(TestEntities.SOUTH, KeyReference.of(new KeyId("key-1")))),
        List.of(TestEntities.SOUTH),
        Optional.of(3),
        Map.of(TestEntities.SOUTH, 2),
        Optional.of(3_600L),
        86_400,
        true,
        Optional.of(TransferMode.COMPACT),
        List.of(new PublisherKey("SHA256:abc", "ssh-ed25519 AAAA", Optional.of("ci@build"))),
        List.of(new RegionId("lab")),
        Optional.empty());
  }

  static Map<String, Entity> all() {
    Share share =
        new Share("a1", Share.Subject.of(WEB.version(7)), new AccountId("bold"), TestEntities.AT);
    return Map.of(
        "hold",
        new Hold(
            "h-1",
            new ImageId("m-1"),
            WEB.account(),
            TestEntities.SOUTH,
            new UUID(1, 2),
            "pve1",
            "/vms/vm1.qcow2",
            TestEntities.AT,
            List.of("ak-host"),
            Optional.empty()),
        "follower",
        follower(),
        "region-absence",
        new RegionAbsence(
            TestEntities.SOUTH,
            TestEntities.AT,
            Optional.of(TestEntities.AT),
            3_600,
            Optional.of(new ProgramRelease(new ReleaseNumber("0.1.0"), LocalDate.of(2027, 1, 1)))),
        "share",
        share,
        "suspended-share",
        new SuspendedRight.SuspendedShare(share),
        "name",
        new ImageNameRecord(
            WEB,
            7,
            Optional.of(rule()),
            List.of(
                new ImageNameRecord.WithdrawnBuild(
                    6,
                    new Build(
                        ImageDigest.of(List.of(TestDigests.of("web"))),
                        Optional.of("UEFI"),
                        Optional.of("arm64"),
                        Optional.of("Debian")))),
            Optional.of(new ImageNameRecord.DecisionCounter(1_767_225_600, 7))),
        "name-without-rule",
        new ImageNameRecord(WEB, 7, Optional.empty(), List.of(), Optional.empty()),
        "image-version",
        new Version(
            WEB.version(8),
            Version.Status.CANDIDATE,
            Optional.of("build 1041"),
            Optional.of(
                new ImportedFrom(
                    Optional.of("https://images.example/web.qcow2"),
                    Optional.of("sha256:" + "0".repeat(64)),
                    Optional.of("qcow2"))),
            Optional.of(new Version.Importer("ak-ci", true)),
            true,
            Map.of(TestEntities.SOUTH, TestEntities.AT),
            List.of(new Version.Copy(TestEntities.SOUTH, new CopyJobId("j-1"), 2)),
            List.of(new PublisherSignature("SHA256:abc", "sealift/1/image", "U1NIU0lH")),
            Optional.of(TestEntities.AT),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false));
  }
}
