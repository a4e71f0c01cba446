package io.sealift.runtime.telemetry;

import static io.sealift.runtime.telemetry.MetricDescription.Kind.COUNTER;
import static io.sealift.runtime.telemetry.MetricDescription.Kind.GAUGE;
import static io.sealift.runtime.telemetry.MetricDescription.Kind.TIMER;

/**
 * The names of metrics in Micrometer, except for {@link TargetMetricNames} and {@link
 * ApiMetricNames}. The page docs/reference/metrics.md is generated from the descriptions in this
 * class.
 */
public final class MetricNames {
  @MetricDescription(
      kind = COUNTER,
      tags =
          "path: sendfile, tunnelled, relayed, patch, user-copy, sealed, copied, zero,"
              + " uploaded, downloaded, verified",
      meaning =
          "Transferred bytes by path. sendfile (zero-copy), tunnelled (through a tunnel or a proxy)"
              + " and relayed (from a bucket) count what an agent sent to others, patch the part of"
              + " these that was patches, and user-copy what it received. uploaded and downloaded"
              + " count what crossed the link of a user. sealed (imports), copied, zero and"
              + " verified count plain bytes.")
  public static final String BYTES = "sealift.bytes";

  @MetricDescription(
      kind = COUNTER,
      meaning = "Requests for blocks by 'image serve' and 'disk create'. Each is one round trip.")
  public static final String READ_REQUESTS = "sealift.agent.read.requests";

  @MetricDescription(
      kind = COUNTER,
      tags = "action; outcome: accepted, refused",
      meaning = "Requests of the site's hosts for images, reads and disk keys.")
  public static final String HOST_REQUESTS = "sealift.agent.host.requests";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      meaning = "How long this agent has run without hearing a coordinator; 0 while it hears one.")
  public static final String AGENT_ALONE = "sealift.agent.alone";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      meaning = "How far the agent's clock is ahead of the coordinators'. NaN until it hears one.")
  public static final String AGENT_CLOCK_OFFSET = "sealift.agent.clock.offset";

  @MetricDescription(
      kind = COUNTER,
      tags = "outcome: sealed, failed",
      meaning = "Segments that this agent has finished.")
  public static final String SEGMENTS = "sealift.segments";

  @MetricDescription(
      kind = COUNTER,
      meaning = "Segments for which this agent has computed a patch. More sites add none.")
  public static final String PATCH_SEGMENTS = "sealift.agent.patch.segments";

  @MetricDescription(kind = GAUGE, tags = "region; state", meaning = "Targets of copy jobs.")
  public static final String TARGETS = "sealift.targets";

  @MetricDescription(kind = GAUGE, tags = "state", meaning = "Copy jobs and imports.")
  public static final String JOBS = "sealift.jobs";

  @MetricDescription(kind = GAUGE, tags = "region", meaning = "Targets in the queue.")
  public static final String QUEUE_DEPTH = "sealift.queue.depth";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region",
      meaning = "Waiting time of the first target in the queue.")
  public static final String QUEUE_AGE = "sealift.queue.age";

  @MetricDescription(
      kind = TIMER,
      meaning = "Time from reading an input from Kafka until its decision is durable.")
  public static final String DECISION_LATENCY = "sealift.decision.latency";

  @MetricDescription(
      kind = TIMER,
      tags = "operation; outcome",
      meaning = "Calls to the key service.")
  public static final String KMS_CALLS = "sealift.kms.calls";

  @MetricDescription(
      kind = TIMER,
      tags = "operation; outcome",
      meaning = "Requests to Vault. The outcome is ok, refused or unavailable.")
  public static final String VAULT_CALLS = "sealift.vault.calls";

  @MetricDescription(kind = COUNTER, tags = "code", meaning = "Failed attempts by failure code.")
  public static final String ATTEMPT_FAILURES = "sealift.attempt.failures";

  @MetricDescription(
      kind = COUNTER,
      tags = "reason: unstarted, silent, outage, failed",
      meaning = "Tasks that the engine has decided to publish again.")
  public static final String REDISPATCHES = "sealift.redispatches";

  @MetricDescription(
      kind = COUNTER,
      meaning = "Ignored results of attempts that were already replaced.")
  public static final String FENCED_RESULTS = "sealift.fenced.results";

  @MetricDescription(kind = GAUGE, meaning = "1 if this coordinator owns the engine, else 0.")
  public static final String ENGINE_OWNER = "sealift.engine.owner";

  @MetricDescription(kind = COUNTER, meaning = "Records written to the journal.")
  public static final String JOURNAL_RECORDS = "sealift.journal.records";

  @MetricDescription(
      kind = COUNTER,
      meaning =
          "Records and tasks that the engine could not decide and set aside. The records are in"
              + " sealift.dead-letters. Invalid requests of users do not count.")
  public static final String SET_ASIDE = "sealift.set.aside";

  @MetricDescription(kind = GAUGE, meaning = "Running attempts of this agent.")
  public static final String ATTEMPTS_RUNNING = "sealift.attempts.running";

  @MetricDescription(
      kind = GAUGE,
      meaning = "Attempts that this agent has given up, and that still hang.")
  public static final String ATTEMPTS_STUCK = "sealift.attempts.stuck";

  @MetricDescription(
      kind = COUNTER,
      tags = "operation: GetObject, PutObject, CopyObject, DeleteObject, ListObjectsV2",
      meaning = "Requests of this agent to its S3 server, including repeated ones.")
  public static final String S3_REQUESTS = "sealift.s3.requests";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      meaning =
          "Free space in the region's store, without its reserve; 1 PiB for a bucket, which means"
              + " no limit.")
  public static final String STORE_FREE = "sealift.store.free";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      meaning = "Size of the store's file system; 1 PiB for a bucket.")
  public static final String STORE_SIZE = "sealift.store.size";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes per second",
      meaning = "Encryption speed, measured at the start.")
  public static final String SEAL_SPEED = "sealift.seal.speed";

  @MetricDescription(
      kind = GAUGE,
      tags = "agent",
      meaning = "Always 1. It gives the agent's id to the address that Prometheus scrapes.")
  public static final String AGENT_INFO = "sealift.agent.id";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; state: alive, silent",
      meaning = "Registered agents. Every region of the cluster has a series.")
  public static final String AGENTS = "sealift.agents";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; version; age: same, older, too-old, newer",
      meaning = "1 for the release of Sealift at the site; the last known one while it is offline.")
  public static final String REGION_PROGRAM = "sealift.region.program";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; state: free, busy",
      meaning = "Attempts that the region's live agents can run at the same time.")
  public static final String SLOTS = "sealift.slots";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; state",
      meaning = "Keys in the region's key service.")
  public static final String KEYS = "sealift.keys";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region",
      meaning =
          "Time until the next deletion of a key in the region. Absent if no deletion is"
              + " scheduled.")
  public static final String KEY_DELETION = "sealift.key.deletion";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "Snapshots that are damaged and not repaired yet.")
  public static final String SNAPSHOTS_DAMAGED = "sealift.snapshots.damaged";

  @MetricDescription(
      kind = COUNTER,
      tags = "region",
      meaning = "Snapshots in which a check has found damage.")
  public static final String DAMAGE_FOUND = "sealift.damage.found";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "region",
      meaning =
          "How long a scrub is late. It is late if it has not ended when the next one is due.")
  public static final String SCRUB_LATE = "sealift.scrub.late";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "account",
      meaning =
          "Time until the first enabled access key of the account expires; negative after that.")
  public static final String ACCESS_KEY_REMAINING = "sealift.access.key.remaining";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "account; region",
      meaning = "Data that the account stores in the region, as its quota counts it.")
  public static final String ACCOUNT_STORED = "sealift.account.stored";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "region",
      meaning = "Space that the region's images take in its store. A shared file counts once.")
  public static final String STORE_USED = "sealift.store.used";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      tags = "account; region",
      meaning = "The account's quota in the region; absent if there is none.")
  public static final String ACCOUNT_QUOTA = "sealift.account.quota";

  @MetricDescription(
      kind = GAUGE,
      tags = "account; region",
      meaning = "Images that other accounts share with the account; absent if there are none.")
  public static final String SHARED_IMAGES = "sealift.shared.images";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "Linked disks of VMs that hold an image.")
  public static final String HOLDS = "sealift.holds";

  @MetricDescription(kind = GAUGE, tags = "region", meaning = "Its probed links that are closed.")
  public static final String LINKS_CLOSED = "sealift.links.closed";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes per second",
      tags = "region",
      meaning = "The rate of the bandwidth calendar now: 0 for off, +Inf for no limit.")
  public static final String REGION_LIMIT = "sealift.region.limit";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes per second",
      tags = "region",
      meaning = "The send limit now: 0 for off, +Inf for no limit.")
  public static final String REGION_SEND_LIMIT = "sealift.region.send.limit";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; problem",
      meaning = "1 while the key ring of the region is `outdated` or `missing`, otherwise 0.")
  public static final String KEY_RING_PROBLEM = "sealift.key.ring.problem";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; kind",
      meaning = "1 while an agent cannot use the store (`directory` or `s3`), otherwise 0.")
  public static final String STORE_PROBLEM = "sealift.store.problem";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; reason",
      meaning =
          "1 while an agent cannot write (`read-only`, `full`, `denied` or `other`), otherwise 0.")
  public static final String WRITE_PROBLEM = "sealift.write.problem";

  @MetricDescription(
      kind = GAUGE,
      tags = "region; kind",
      meaning =
          "1 while an agent cannot use the key protection, otherwise 0. The kind is"
              + " `password-file`, `credential`, `tpm`, `command` or `vault`.")
  public static final String KEY_PROTECTION_PROBLEM = "sealift.key.protection.problem";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "In a region with Vault: older disks that the key ring alone decrypts.")
  public static final String SNAPSHOTS_UNPROTECTED = "sealift.snapshots.unprotected";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "machine",
      meaning = "Age of the last complete backup of a region's key ring, or of the `head office`.")
  public static final String BACKUP_AGE = "sealift.backup.age";

  @MetricDescription(
      kind = GAUGE,
      tags = "machine",
      meaning = "1 if the last backup is current and on another machine, else 0.")
  public static final String BACKUP_SAFE = "sealift.backup.safe";

  @MetricDescription(
      kind = GAUGE,
      tags = "step",
      meaning =
          "Open steps after a restore: each region's comparison, the confirmation, and each"
              + " suspended right.")
  public static final String RESTORE_PENDING = "sealift.restore.pending";

  @MetricDescription(
      kind = GAUGE,
      tags = "code; severity",
      meaning = "Problems of all accounts, as `sealift status` lists them.")
  public static final String PROBLEMS = "sealift.problems";

  @MetricDescription(
      kind = TIMER,
      tags = "region",
      meaning = "Time that targets spent in the queue before they started.")
  public static final String QUEUE_WAIT = "sealift.queue.wait";

  @MetricDescription(
      kind = GAUGE,
      tags = "region",
      meaning = "Tasks of the region that no agent has taken yet.")
  public static final String TASK_LAG = "sealift.task.lag";

  @MetricDescription(kind = TIMER, meaning = "Time from publishing a task until an agent takes it.")
  public static final String TASK_WAIT = "sealift.task.wait";

  @MetricDescription(
      kind = TIMER,
      tags = "kind; outcome: done, failed",
      meaning = "Duration of attempts by kind of task.")
  public static final String ATTEMPT_DURATION = "sealift.attempt.duration";

  @MetricDescription(
      kind = COUNTER,
      unit = "seconds",
      tags = "stage: key-service, turn, limit, source, network, compare, open, seal, write, sync",
      meaning =
          "Time spent in each stage of copying segments. source: until the source has read the"
              + " first bytes. network: waiting for the other bytes. limit: waiting because of the"
              + " job's rate limit. turn: waiting for a free slot after taking the task. compare:"
              + " checking blocks against the digest, and looking for equal data in the older"
              + " version. seal includes compression.")
  public static final String STAGE_TIME = "sealift.stage.time";

  @MetricDescription(
      kind = GAUGE,
      unit = "seconds",
      tags = "certificate: agent-control, agent-management, api, kafka-client, kafka-broker",
      meaning =
          "Remaining validity of the certificates that this process uses. kafka-broker is the"
              + " certificate of the bootstrap servers that expires first. A coordinator checks it"
              + " every 15 seconds.")
  public static final String CERTIFICATE_REMAINING = "sealift.certificate.remaining";

  @MetricDescription(
      kind = GAUGE,
      meaning =
          "Current problems of this process with Kafka, such as missing topics, denied access or"
              + " missing answers. The process is ready only if this is 0.")
  public static final String KAFKA_PROBLEMS = "sealift.kafka.problems";

  @MetricDescription(
      kind = GAUGE,
      meaning =
          "Partitions of the cluster's topics with too few replicas in sync. A broker is down or"
              + " too slow.")
  public static final String KAFKA_UNDERREPLICATED = "sealift.kafka.underreplicated.partitions";

  @MetricDescription(
      kind = GAUGE,
      unit = "bytes",
      meaning =
          "Free space on the fullest disk of the Kafka brokers. Below kafka.disk-reserve,"
              + " coordinators refuse new copies and imports.")
  public static final String KAFKA_DISK_FREE = "sealift.kafka.disk.free";

  @MetricDescription(
      kind = COUNTER,
      meaning =
          "Audit records that could not be written to their file. Each one is in the log, as an"
              + " error.")
  public static final String AUDIT_FAILURES = "sealift.audit.failures";

  private MetricNames() {}
}
