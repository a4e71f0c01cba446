package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.AccessKeyUse;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.BackupSigners;
import io.sealift.coordinator.state.DeletedBuilds;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.FinishedRestore;
import io.sealift.coordinator.state.HighestUsedVersion;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.JoinTokens;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.PastEngineTerms;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.Webhook;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.ClusterId;
import io.sealift.model.CopyJobId;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.WeeklyHours;
import io.sealift.protocol.message.JournalHistory;
import io.sealift.protocol.view.DecisionSequenceNumber;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The records about stores, restores and repairs, by the name of their golden files. */
final class TestRecovery {
  private static final List<SnapshotId> SOME = List.of(new SnapshotId("s-1"));

  static final Operation.Rebuild REBUILD =
      new Operation.Rebuild(
          Operation.Effect.ADD,
          new RebuildProgress(
              Optional.of(TestEntities.TARGET),
              1,
              2,
              3,
              new RebuildProgress.LostSnapshots(5, SOME),
              1,
              List.of("what is left alone"),
              4),
          SOME,
          false,
          List.of(),
          true);

  private TestRecovery() {}

  static Map<String, Entity> all() {
    Map<String, Entity> all = new LinkedHashMap<>();
    RegionStore store =
        new RegionStore(
            TestEntities.SOUTH,
            new StoreId("st-1"),
            new ClusterId("cl-1"),
            Optional.empty(),
            Optional.empty());
    all.putAll(regions());
    all.put("region-store", store);
    all.put(
        "region-store-missing", store.missing(Optional.of(new StoreId("st-2")), TestEntities.AT));
    all.put("journal-revision", new JournalRevision("second", 42));
    all.put("ended-terms", new PastEngineTerms(List.of(new JournalHistory.Term("first", 40))));
    all.put(
        "deleted-builds",
        new DeletedBuilds(new ImageNameId(new AccountId("acme"), "web"), List.of())
            .plus(
                3,
                new Build(
                    ImageDigest.of(List.of(TestDigests.disk(1 << 20, "old").digest())),
                    Optional.of("UEFI"),
                    Optional.empty(),
                    Optional.empty())));
    all.put(
        "used-number", new HighestUsedVersion(new ImageNameId(new AccountId("acme"), "web"), 7));
    all.put(
        "restore",
        new Restore(TestEntities.AT, List.of(TestEntities.SOUTH), false, 7, Optional.empty()));
    all.put(
        "key-ring",
        new KeyRingRecord(
            TestEntities.SOUTH,
            Optional.of(new KeyRingId("kr-1")),
            Optional.of(TestEntities.AT),
            Optional.of(
                new KeyRingRecord.Problem(
                    KeyRingCondition.OUTDATED, new AgentId("south-1"), "it lacks keys")),
            new MissingStoreKeys(
                List.of(
                    new MissingStoreKeys.NeededKey(new KeyId("key-1"), 2, new SnapshotId("s-1"))),
                List.of(new KeyId("key-2")))));
    all.put(
        "backup-signers",
        new BackupSigners(TestEntities.SOUTH, Map.of("kr-1", "MCowBQYDK2VwAyEA")));
    AccountId account = new AccountId("acme");
    all.put("suspended-webhook", new SuspendedRight.SuspendedWebhook("wh-1"));
    all.put("suspended-access-key", new SuspendedRight.AccessKey(account, "LTAI1"));
    all.put(
        "share-of-image",
        new Share("a2", Share.Subject.of(new ImageId("m-1")), account, TestEntities.AT));
    Scrub.Pass pass =
        new Scrub.Pass(
            TestEntities.AT, new Scrub.Position(TestEntities.AT, new SnapshotId("s-1"), 8), 2);
    all.put(
        "scrub",
        new Scrub(
            TestEntities.SOUTH,
            86_400,
            50 << 20,
            Optional.of(pass),
            Optional.of(new Scrub.FinishedPass(TestEntities.AT, TestEntities.AT, 1))));
    all.put(
        "repair",
        new Repair(new SnapshotId("s-1"), new CopyJobId("j-1"), List.of(new SnapshotId("s-2")), 1));
    all.put(
        "mismatch",
        new DigestMismatch(
            new SnapshotId("s-1"),
            DigestMismatch.Reporter.ofRegion(account, TestEntities.SOUTH),
            TestEntities.AT));
    addAccessKeys(all, account);
    all.put(
        "held-name", new UnconfirmedImageName(new ImageNameId(account, "web"), TestEntities.AT));
    all.put("unknown-store", new PreexistingSnapshotsMarker(TestEntities.SOUTH));
    all.put(
        "unread-snapshots",
        new UnreadableSnapshotsMarker(TestEntities.SOUTH, List.of(new KeyId("key-1")), false));
    all.put(
        "finished-restore", new FinishedRestore(TestEntities.AT, List.of(TestEntities.SOUTH), 7));
    return all;
  }

  private static void addAccessKeys(Map<String, Entity> all, AccountId account) {
    var release =
        new Webhook.Event(
            Webhook.EventType.VERSION_RELEASED,
            TestEntities.AT,
            Optional.empty(),
            Optional.of("acme/web:7"));
    Problem problem =
        new Problem(
            "NO_AGENT",
            "south",
            Problem.Severity.NEEDS_PERSON,
            "south is offline",
            Optional.of("Its hosts still read."),
            TestEntities.AT,
            Optional.empty(),
            Optional.of(Remedy.of("to join it", "region add", "south")),
            Optional.of(TestEntities.SOUTH),
            Optional.empty(),
            List.of());
    all.put(
        "webhook",
        new Webhook(
            "wh-1",
            "https://chat.example",
            "sealed",
            List.of(problem),
            List.of(release),
            Optional.of("no answer"),
            Optional.empty()));
    all.put(
        "revocations",
        new Revocations(
            Optional.empty(),
            List.of(
                new Revocations.Entry(
                    Revocations.Kind.ACCESS_KEY,
                    "ak-host",
                    Optional.empty(),
                    true,
                    new DecisionSequenceNumber(1, 2),
                    Optional.of(new Revocations.Recovery("ak-host", TestEntities.SOUTH, 3))))));
    all.put("quota", new Quota(account, new RegionId("south-1"), 1L << 40));
    all.put("access-key-use", new AccessKeyUse("ak-host", TestEntities.AT));
    all.put(
        "account-with-scope",
        new Account(
            account,
            AccountRole.OPERATOR,
            List.of(
                new Account.StoredAccessKey(
                    "ak-host",
                    "sealed",
                    true,
                    Optional.of(
                        new AccessScope(
                            KeyPermission.PULL, List.of(new RegionId("south")), List.of("web"))),
                    Optional.of(TestEntities.AT),
                    Optional.of("pve1"),
                    Optional.of(new RegionId("south")),
                    false,
                    false,
                    Optional.empty(),
                    Optional.empty())),
            TestEntities.AT));
  }

  private static Map<String, Entity> regions() {
    RegionId south = TestEntities.SOUTH;
    return Map.of(
        "region",
        new Region(south, 2, Region.Status.ADDED, Optional.of(Instant.EPOCH)),
        "suspended-region",
        new SuspendedRight.SuspendedRegion(south),
        "region-rate",
        new RegionRateLimit(south, Optional.of(65_536L), 2, Optional.empty()),
        "region-settings",
        new RegionSettings(
            south,
            Optional.of(new RegionId("hub")),
            new BandwidthCalendar(
                Optional.of(65_536L),
                List.of(
                    new BandwidthCalendar.RateWindow(WeeklyHours.parse("mon-fri 08:00-18:00"), 0)),
                "Europe/Berlin"),
            Optional.of(3600L),
            Optional.empty()),
        "join-tokens",
        new JoinTokens(
            south,
            "agent-south.2",
            List.of(
                new JoinTokens.Token(
                    "ab12",
                    TestEntities.AT,
                    Account.FIRST_ADMINISTRATOR,
                    "ak-1",
                    Optional.of("cd34"),
                    Optional.of(Account.FIRST_ADMINISTRATOR),
                    Optional.of("ak-2")))));
  }
}
