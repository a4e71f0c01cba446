package io.sealift.coordinator.problem;

/**
 * The kinds of problems. Scripts and dashboards use these names, so they never change. The comments
 * are the text of docs/reference/alerts.md, and their links start at the repository's root.
 */
public enum ProblemCode {
  /// Kafka does not answer, so no decision is made. [Check the brokers and the
  /// network](#sealiftkafkaproblem).
  ///
  /// Subject: `cluster`. Severity: critical. Also shown to all accounts.
  KAFKA_UNAVAILABLE,

  /// A broker has less free space than its reserve, so no copy or import starts. [Free some
  /// space](docs/guides/troubleshooting.md#a-disk-is-full).
  ///
  /// Subject: `cluster`. Severity: critical. Also shown to all accounts.
  KAFKA_DISK_FULL,

  /// A broker is down or too slow. If one more of three fails, all decisions stop, so do not stop
  /// another one. Start the broker again, with an empty disk if its own is damaged. This command
  /// lists the affected partitions: `kafka-topics.sh --bootstrap-server HOST:PORT --command-config
  /// admin.properties --describe --under-replicated-partitions`
  ///
  /// Subject: `cluster`. Severity: critical.
  KAFKA_DEGRADED,

  /// A site or a producer that you have locked out can still read its topics on your own Kafka. Run
  /// the command that `sealift status` shows to [end its
  /// rights](docs/guides/own-kafka.md#end-the-rights-of-a-site-or-producer).
  ///
  /// Subject: the role, such as `agent-shop`. Severity: critical.
  KAFKA_RIGHTS_REMAIN,

  /// This coordinator has not been [ready](docs/guides/troubleshooting.md#readiness) for 30
  /// seconds. Run `sealift doctor` on its machine.
  ///
  /// Subject: `cluster`. Severity: critical. Also shown to all accounts.
  COORDINATOR_NOT_READY,

  /// Images and jobs take over half of the coordinator's heap. Keep fewer versions, or [give it
  /// more memory](docs/guides/install.md#sizing).
  ///
  /// Subject: `cluster`. Severity: warning.
  COORDINATOR_MEMORY_LOW,

  /// Two coordinators have run together, and now only one runs. Start the other one again, or any
  /// new one. If you have removed the standby for good, delete `coordinators.json` in the remaining
  /// coordinator's data directory.
  ///
  /// Subject: `cluster`. Severity: critical.
  STANDBY_MISSING,

  /// The remote sites [fell silent together](#silent-sites). Their hosts still read, and copies
  /// wait. Check the head office's link, its DNS name, and its firewall or proxy. Run `sealift
  /// doctor` at one site. After a restore into a new Kafka, the sites stay silent until you name
  /// them in `sealift confirm-restore --yes --enable`.
  ///
  /// Subject: `cluster`. Severity: critical. Also shown to all accounts.
  HEAD_OFFICE_CUT_OFF,

  /// A site is [offline](#silent-sites), or no machine has joined it yet, so its copies
  /// [wait](docs/guides/troubleshooting.md#outages). Run `sealift doctor` there, and start the
  /// agent or repair the link. If a copy has failed with `NO_AGENT`, run `sealift job retry JOB
  /// --target REGION`.
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  NO_AGENT,

  /// Two machines run the same agent. Stop the agent on [the
  /// clone](docs/guides/troubleshooting.md#a-machine-was-cloned).
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  AGENT_CLONED,

  /// An agent runs, but Kafka gives it no tasks. [Check the brokers' share
  /// groups](docs/guides/own-kafka.md#if-it-does-not-work).
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  AGENT_CANNOT_TAKE_TASKS,

  /// A site serves an old view, so withdrawn access keys, shares, keys and versions may still work
  /// there, and its hosts get no new releases. Start the agent that `status` names, or restore its
  /// link. If a withdrawn right must end sooner, stop the site's agents. For the next time,
  /// consider an [offline limit](docs/guides/sites.md#offline-limit).
  ///
  /// Subject: region. Severity: warning. Also shown to all accounts.
  SITE_BEHIND,

  /// A disk or bucket takes no writes, but the site [still
  /// serves](docs/guides/troubleshooting.md#a-disk-is-read-only) its hosts. Look at `dmesg`, `df`
  /// and `df -i` there. Repair the file system, free some space, or restore the agent's rights.
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  SITE_CANNOT_WRITE,

  /// A copy waits because its target cannot reach its source. Open [the
  /// ports](docs/guides/sites.md#ports), or choose a [hub](docs/guides/sites.md#hubs).
  ///
  /// Subject: source/target. Severity: critical. Also shown to the copy's owner.
  LINK_CLOSED,

  /// Most sites that need this source cannot reach it. Run `sealift doctor` at the source, and
  /// check [its ports](docs/guides/sites.md#ports).
  ///
  /// Subject: source. Severity: critical. Also shown to the copies' owners.
  SOURCE_CLOSED,

  /// The agents cannot find the region's store. Mount its disk, or [accept an empty
  /// store](docs/guides/troubleshooting.md#a-store-is-missing-or-lost).
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  STORE_MISSING,

  /// The region's disk or bucket fails, so copies wait, and VMs cannot read. Repair the disk, start
  /// the S3 server, or correct the [credentials](docs/guides/s3.md).
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  STORE_UNAVAILABLE,

  /// The store has images that the head office does not know. [Restore the head
  /// office](docs/guides/backup.md#restore-the-head-office). Without a backup, or if the region was
  /// added again, run `sealift rebuild --region REGION`.
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  STORE_UNKNOWN,

  /// Beyond its [reserve](docs/guides/s3.md#size-of-a-store), a store has less free space than a
  /// tenth of the disk, or than a rule's next version. [Keep fewer
  /// versions](docs/guides/troubleshooting.md#a-disk-is-full), or enlarge the file system. Buckets
  /// report no size, so watch their server.
  ///
  /// Subject: region. Severity: warning. Also shown to all accounts.
  STORE_NEARLY_FULL,

  /// In 30 days, rules without `--keep` have added more to a store than is free now. [Set
  /// `--keep`](docs/guides/versions.md#retention).
  ///
  /// Subject: `cluster`. Severity: warning.
  STORE_FILLING,

  /// Vault or the password's source fails, so copies wait, and reads stop. Run `vault status`.
  /// Unseal [Vault](docs/guides/keys.md#protect-keys-with-vault), or write a valid token to
  /// `keys.vault.token.file`. Agents need no restart.
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  KEYS_UNAVAILABLE,

  /// A region's key ring is missing or does not open. [Put the newest one
  /// back](docs/guides/troubleshooting.md#a-key-ring-is-missing-or-outdated). Give the keys up only
  /// if no backup has them.
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  KEY_RING_MISSING,

  /// A region's key ring lacks keys, usually because it comes from an old backup. [Put the newest
  /// one back](docs/guides/troubleshooting.md#a-key-ring-is-missing-or-outdated).
  ///
  /// Subject: region. Severity: critical. Also shown to all accounts.
  KEY_RING_OUTDATED,

  /// A key's deletion will destroy an only copy or a VM's disk. [Cancel the
  /// deletion](docs/guides/keys.md#disable-or-delete-a-key) if you still need them.
  ///
  /// Subject: key. Severity: critical. Also shown to the owner.
  LOSS_SCHEDULED,

  /// A required region will not get a version. `sealift image list NAME` shows the reason for each
  /// region.
  ///
  /// Subject: account/name. Severity: critical. Also shown to the owner.
  RULE_STUCK,

  /// A release waits for an absent site, or for a copy that fails. Fix that cause, or [release
  /// without the site](docs/guides/versions.md#absent-and-slow-sites).
  ///
  /// Subject: account/name. Severity: critical. Also shown to the owner.
  RELEASE_BLOCKED,

  /// A [pilot's](docs/guides/versions.md#canary-releases-with-pilot-sites) host fails, or has not
  /// reported success after `--release-after`. A release is also held if the access key of its
  /// import no longer works, or if a restore has found a version that was never released. Test the
  /// version yourself and run `sealift image release`, or import a better build.
  ///
  /// Subject: account/name. Severity: critical, but silence is a warning in the first hour. Also
  /// shown to the owner.
  RELEASE_HELD,

  /// Under a rule with pilots, four versions in a row are not released. Test the newest one, and
  /// run `sealift image release`.
  ///
  /// Subject: account/name. Severity: warning. Also shown to the owner.
  VERSIONS_UNAPPROVED,

  /// A version lacks the [signature](docs/guides/signing.md#make-the-rule-require-it) that its rule
  /// requires. Sign it with `sealift image sign`, or delete it.
  ///
  /// Subject: account/name. Severity: critical, but a warning if it is the latest. Also shown to
  /// the owner.
  VERSION_UNSIGNED,

  /// All versions are withdrawn, or came back unreleased after a
  /// [restore](docs/guides/backup.md#after-a-restore). Import a new version, or run `sealift image
  /// release` for a good one.
  ///
  /// Subject: account/name. Severity: critical. Also shown to the owner.
  NO_USABLE_VERSION,

  /// A [host's](docs/guides/templates.md#which-hosts-lack-the-new-version) pass fails, or it has
  /// not taken the latest version within an hour. On the host, `sealift image follow` shows the
  /// last result. Fix its cause, and run `sealift image follow web --once`.
  ///
  /// Subject: account/name. Severity: critical, but a warning if the hosts have their region's
  /// latest version. Also shown to the hosts' account.
  HOST_LATE,

  /// A host with a timer has not reported for three hours. Run `sealift doctor` there. If the host
  /// is gone, run the command that `status` prints.
  ///
  /// Subject: account/name. Severity: critical. Also shown to the hosts' account.
  HOST_SILENT,

  /// A site is offline, so its hosts may have taken another version. This ends when the site
  /// returns.
  ///
  /// Subject: account/name/region. Severity: only a consequence. Also shown to the hosts' account.
  HOST_UNKNOWN,

  /// A host's last report names a withdrawn version, also if its site is absent. Run `sealift image
  /// follow web --once` there. If the host is gone, run the command that `status` prints.
  ///
  /// Subject: account/name. Severity: critical. Also shown to the hosts' account.
  HOST_WITHDRAWN,

  /// An image is damaged, so it cannot be copied or exported. `sealift image repair NAME --region
  /// REGION` [repairs it](docs/guides/s3.md#repair), or says why it cannot.
  ///
  /// Subject: account/region. Severity: critical, but a warning while repairs run. Also shown to
  /// the owner.
  DISKS_DAMAGED,

  /// A receiver has reported wrong bytes, but their source has found no damage. One of them may be
  /// hostile, so [decide which side you trust](docs/guides/s3.md#faulty-sources).
  ///
  /// Subject: account/region. Severity: critical. Also shown to the owner.
  SOURCE_FAULTY,

  /// The region has lost data or keys of images. Run `sealift image repair NAME --region REGION` if
  /// another region has a copy. Otherwise import the file again, or delete the image.
  ///
  /// Subject: account/region. Severity: critical. Also shown to the owner.
  IMAGES_LOST,

  /// The region uses Vault, but its store and key ring alone still decrypt some older disks.
  /// [Protect them](docs/guides/keys.md#protect-older-images), or delete them.
  ///
  /// Subject: account/region. Severity: warning. Also shown to the owner.
  IMAGES_UNPROTECTED,

  /// A [restore](docs/guides/backup.md#after-a-restore) or a [loss of
  /// decisions](docs/guides/troubleshooting.md#the-head-office-has-lost-decisions) waits for its
  /// confirmation. Check the list of `sealift confirm-restore`, and repeat that command with
  /// `--yes`.
  ///
  /// Subject: `cluster`. Severity: critical.
  RESTORE_UNCONFIRMED,

  /// Agents still check their stores after a restore. Start an agent in each region, and wait.
  ///
  /// Subject: `cluster`. Severity: warning.
  RESTORE_COMPARING,

  /// Access keys, shares, regions or webhooks [stay
  /// suspended](docs/guides/backup.md#suspended-rights) after a restore. `sealift confirm-restore`
  /// shows how to enable or withdraw each.
  ///
  /// Subject: `cluster`. Severity: warning, but critical for a region or a webhook.
  RIGHTS_SUSPENDED,

  /// A certificate expires soon, or has expired. [Find out why it was not
  /// renewed](#sealiftcertificateexpires).
  ///
  /// Subject: the holder of the certificate. Severity: critical.
  CERTIFICATE_EXPIRING,

  /// The [files of the API's certificate](docs/guides/install.md#a-public-certificate) are missing,
  /// unreadable, expired or no pair. Replace them; no restart is needed.
  ///
  /// Subject: `the API`. Severity: critical.
  CERTIFICATE_UNUSABLE,

  /// An agent's clock is over 5 minutes from the coordinator's. [Correct
  /// it](docs/guides/troubleshooting.md#a-clock-is-wrong).
  ///
  /// Subject: region. Severity: critical.
  CLOCK_WRONG,

  /// The coordinator's clock has jumped, or a stop took over a day. [Check the
  /// clock](docs/guides/troubleshooting.md#a-clock-is-wrong).
  ///
  /// Subject: `cluster`. Severity: warning.
  CLOCK_JUMPED,

  /// A site or hosts run a release that does not work with the head office. They keep reading, but
  /// a site gets no new versions, and a host cannot report. [Upgrade them](docs/guides/upgrade.md).
  ///
  /// Subject: region, or account/`hosts`. Severity: critical. Also shown to the hosts' account.
  PROGRAM_TOO_OLD,

  /// A site runs a newer release, which does not work with the head office. [Upgrade the head
  /// office](docs/guides/upgrade.md).
  ///
  /// Subject: region. Severity: critical.
  PROGRAM_TOO_NEW,

  /// A [backup](docs/guides/backup.md) could not be made or kept. Remove the cause that `status`
  /// names, and run `sealift backup create`.
  ///
  /// Subject: region or `head office`. Severity: critical.
  BACKUP_FAILED,

  /// A machine has no backup for 3 days, or unsaved changes for 30 minutes, so its loss would also
  /// lose its newest keys or decisions. Remove the cause that `status` names, and run `sealift
  /// backup create`.
  ///
  /// Subject: region or `head office`. Severity: critical.
  BACKUP_OUTDATED,

  /// No other machine has the backup. Add a second site, or [a directory on another
  /// drive](docs/guides/backup.md#keep-a-copy-in-a-directory).
  ///
  /// Subject: `head office` or `cluster`. Severity: critical, but a warning if the cluster has no
  /// other machine.
  BACKUP_LOCAL,

  /// The backup has over half of the 4 MiB that remote sites accept, and no other drive gets it.
  /// Set [a backup directory](docs/guides/backup.md#keep-a-copy-in-a-directory).
  ///
  /// Subject: `cluster`. Severity: warning.
  BACKUP_LARGE,

  /// The coordinator has no recovery key, so it makes no backups. If the cluster has a key, copy
  /// `recovery.json` from another coordinator. Otherwise run `sealift backup new-key`.
  ///
  /// Subject: `cluster`. Severity: critical, but a warning while there is no image.
  RECOVERY_KEY_MISSING,

  /// No check has succeeded with this recovery key, so the head office may still store it. Copy the
  /// key to a safe place, and run `sealift backup check --recovery-key KEYFILE` with that copy.
  ///
  /// Subject: `cluster`. Severity: warning.
  RECOVERY_KEY_UNCHECKED,

  /// The site has pinned another recovery key, and sends no backup. If `sealift backup check`
  /// accepts your newest key, run `sealift join URL --force` at that site.
  ///
  /// Subject: region. Severity: critical.
  RECOVERY_KEY_DIFFERS,

  /// [Messages](docs/guides/notifications.md#when-a-message-fails) do not arrive. `sealift notify
  /// test ID` shows the reason.
  ///
  /// Subject: the id of the URL. Severity: warning.
  WEBHOOK_FAILING
}
