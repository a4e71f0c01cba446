# The comment below an alert's name is its runbook, from which docs/reference/alerts.md is generated.
groups:
  - name: sealift-alerts
    rules:
      # These two rules cover every problem of "sealift status", also those of later releases. The message is no
      # label of the alert, because it can change while the problem lasts. The count is for problems beyond the 100
      # that have a series of their own.
      - alert: SealiftProblem
        # `sealift status` shows a [problem](#problems) that needs a person. The label `code` names its kind, and
        # `subject` its object. The annotation `summary` has its message, and `description` its remedy. Route or silence
        # single kinds by their `code`.
        expr: >-
          max by (code, subject) (sealift_problem_age_seconds{severity!="WARNING"})
          or on (code) max by (code) (sealift_problems{severity!="WARNING"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ with printf "topk(1, sealift_problem_age_seconds{code=%q,subject=%q})" $labels.code $labels.subject | query
            }}{{ . | first | label "message" }}{{ else }}Sealift reports {{ $labels.code }}{{ end }}
          description: >-
            {{ with printf "topk(1, sealift_problem_age_seconds{code=%q,subject=%q})" $labels.code $labels.subject | query
            }}{{ . | first | label "advice" }}{{ else }}Run sealift status --all.{{ end }}
          runbook: docs/reference/alerts.md#sealiftproblem
      - alert: SealiftWarning
        # `sealift status` has shown a warning for 15 minutes. The labels and annotations are those of `SealiftProblem`.
        expr: >-
          max by (code, subject) (sealift_problem_age_seconds{severity="WARNING"})
          or on (code) max by (code) (sealift_problems{severity="WARNING"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ with printf "topk(1, sealift_problem_age_seconds{code=%q,subject=%q})" $labels.code $labels.subject | query
            }}{{ . | first | label "message" }}{{ else }}Sealift reports {{ $labels.code }}{{ end }}
          description: >-
            {{ with printf "topk(1, sealift_problem_age_seconds{code=%q,subject=%q})" $labels.code $labels.subject | query
            }}{{ . | first | label "advice" }}{{ else }}Run sealift status --all.{{ end }}
          runbook: docs/reference/alerts.md#sealiftwarning

      # The other rules find what a coordinator cannot report: its own failure, and slow trends.
      - alert: SealiftTargetDown
        # A coordinator or an agent has stopped or hangs, or Prometheus has a wrong address. Restart its
        # [service](docs/guides/install.md#services) or container.
        #
        # `curl --cacert ca.pem https://HOST:PORT/health/ready` (or `http://`) says why a process is not ready. Agents'
        # certificates have the name `agent.sealift.invalid`: put it in the URL, and add `--connect-to ::HOST:`.
        # Prometheus needs it as `server_name`.
        expr: >-
          up{job=~"sealift-.*"} == 0 unless (up{job="sealift-region-agent"}
          and on () max(sealift_problems{code="HEAD_OFFICE_CUT_OFF"}) > 0)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.job }} at {{ $labels.instance }} does not answer
          runbook: docs/reference/alerts.md#sealifttargetdown
      - alert: SealiftNoEngineOwner
        # No coordinator makes decisions, so changes over HTTP get status 503, and agents get no new tasks. Start a
        # coordinator if none runs. Otherwise, repair Kafka first: it needs a majority of its brokers, and in-sync
        # replicas of `sealift.journal`.
        #
        # Then search the coordinators' logs for `engine lost, back on standby` or `engine stopped`. If two coordinators
        # use the same id, give each its own `coordinator.id`, and restart both. If the journal has lost records,
        # [restore it](docs/guides/backup.md).
        expr: (max(sealift_engine_owner) or vector(0)) < 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            No coordinator makes decisions. Start one; if one runs, check Kafka
          runbook: docs/reference/alerts.md#sealiftnoengineowner
      - alert: SealiftSeveralEngineOwners
        # A coordinator has lost the engine and has not noticed. Kafka refuses its writes, so no decision is made twice.
        # Find the `engine claimed` with the highest generation in the logs, and restart the other coordinator.
        expr: sum(sealift_engine_owner) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} coordinators report that they own the engine
          runbook: docs/reference/alerts.md#sealiftseveralengineowners
      - alert: SealiftKafkaProblem
        # The process is not ready, and retries until Kafka works. Its log has the reason under `problem with Kafka`:
        #
        # - *does not answer*: check the brokers and the network.
        # - *no access rule allows this role …*, *not authorized*: `sealift init kafka` restores all missing access
        #   rules.
        # - *is missing*: `sealift init kafka` creates the topic again. All topics but the
        #   [journal](docs/guides/backup.md) recover by themselves: tasks and directives are sent again, and requests
        #   are read from the start of the new topic. Requests that were not yet read are lost. Send them again: a
        #   request token counts once.
        # - *must have 1 partition*: delete the topic and create it again as above. For `sealift.journal`, [back up and
        #   restore](docs/guides/backup.md) with `--replace-journal`. The cluster works until the next start of a
        #   coordinator, which is refused.
        # - *record … is invalid*, *corrupt*: a broker's disk has damaged a record. If there are other replicas, stop
        #   that broker, delete its log of the partition, and start it. It copies the log from another broker. Without
        #   replicas, treat the topic as missing.
        expr: max by (job, instance) (sealift_kafka_problems) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.job }} at {{ $labels.instance }} has problems with Kafka
          runbook: docs/reference/alerts.md#sealiftkafkaproblem
      - alert: SealiftKafkaDiskNearlyFull
        # The topics take at most hundreds of megabytes, so something else fills the broker's disk. If the broker has
        # stopped, [free the space](docs/guides/troubleshooting.md#a-disk-is-full) **before** you start it.
        expr: min(sealift_kafka_disk_free_bytes) < 2147483648
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The disk of a Kafka broker has less than 2 GiB free
          runbook: docs/reference/alerts.md#sealiftkafkadisknearlyfull
      - alert: SealiftAuditFails
        # A process cannot write its [audit log](docs/reference/audit-and-traces.md#audit-log). Free some space, or
        # restore the rights of the file. Then copy the missing records from the process's log: they are in the field
        # `audit` of `audit record not written to its file`.
        expr: sum by (job, instance) (increase(sealift_audit_failures_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} cannot write its audit log"
          runbook: docs/reference/alerts.md#sealiftauditfails
      - alert: SealiftSetAside
        # The engine has skipped a record or a task, because of a defect, an invalid message, or a result that is too
        # large for Kafka. Search the coordinator's log for `set aside`. The record stays in the [dead
        # letters](docs/reference/kafka.md#dead-letters) for 7 days: `kafka-console-consumer.sh --bootstrap-server
        # HOST:PORT --command-config admin.properties --topic sealift.dead-letters --from-beginning --formatter-property
        # print.headers=true`.
        #
        # The next step depends on its header `sealift-topic`:
        #
        # - `sealift.copy-requests`, `sealift.commands`: the user got the error `INTERNAL`. Report the log lines as a
        #   defect.
        # - `sealift.reports.REGION`, `sealift.agents.REGION`: check the version and the log of that region's agents.
        #   The task is sent again. With `a site is over its budget` in the log, the region [writes too
        #   much](docs/reference/kafka.md#budgets-of-a-region). If its agents do not explain that, remove the region.
        # - no record: the task is retried a minute later, and fails with `INTERNAL` after five attempts. `sealift job
        #   retry JOB` starts it again.
        expr: sum by (instance) (increase(sealift_set_aside_total[15m])) > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            The coordinator at {{ $labels.instance }} has set aside a record or task that it could
            not decide
          runbook: docs/reference/alerts.md#sealiftsetaside

      # Compares with the last hour, so that an agent that never returns causes only one alert.
      - alert: SealiftAgentSilent
        # An agent was killed, hangs, or cannot reach Kafka, and the others of its region do its work. Find it with
        # `sealift agent list`, check whether it ran out of memory, and start it. Otherwise the alert ends after an
        # hour.
        expr: >-
          max by (region) (sealift_agents{state="silent"}) > min_over_time((max by
          (region) (sealift_agents{state="silent"}))[1h:])
          unless on (region) max by (region) (sealift_agents{state="alive"}) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            An agent of region {{ $labels.region }} has stopped reporting without deregistering
          runbook: docs/reference/alerts.md#sealiftagentsilent
      # Prometheus forgets a stopped container, so SealiftTargetDown misses it. The median ignores a replacement.
      - alert: SealiftAgentStopped
        # One of a region's agents was stopped. Start it again. If you have removed it on purpose, the alert ends after
        # about an hour.
        expr: >-
          (max by (region) (sum by (region, instance) (sealift_agents)) > 0) < floor(max by (region)
          (quantile_over_time(0.5, sealift_agents{state="alive"}[2h] offset 10m)))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Region {{ $labels.region }} has fewer agents than usual
          runbook: docs/reference/alerts.md#sealiftagentstopped
      - alert: SealiftAttemptStuck
        # A read or write has not returned for two minutes. The line `attempt hangs` in the agent's log shows where it
        # waits. Check the mounts of the store and the key ring, and the kernel's log. The alert ends when the read
        # returns, or when you restart the agent. After 16 such attempts, each further one blocks a slot.
        expr: max by (instance, region) (sealift_attempts_stuck) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Agent {{ $labels.instance }} of region {{ $labels.region }} hangs in a read or write
          runbook: docs/reference/alerts.md#sealiftattemptstuck
      - alert: SealiftJobStalled
        # Find the job with `sealift job list`. In `sealift job show JOB`, *Waits for* names the
        # [outage](docs/guides/troubleshooting.md#outages). On the dashboard *running copies*, see *where the time
        # goes*: `limit` is the rate limit, `network` the source region, `write` and `sync` the store, and `key-service`
        # the keys.
        #
        # Raise a low limit with `sealift job limit JOB --max-rate 50MiB`, or stop an agent that hangs. `sealift job
        # pause JOB` and `sealift job resume JOB` publish the tasks again, and keep all finished segments.
        expr: >-
          max by (position, region) (sealift_target_stalled_seconds) > 600
          unless on () max(sealift_problems{code="HEAD_OFFICE_CUT_OFF"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            A copy to {{ $labels.region }} has made no progress for
            {{ $value | humanizeDuration }}
          runbook: docs/reference/alerts.md#sealiftjobstalled
      - alert: SealiftJobLate
        # A copy without a rate limit is slower than 10 MB/s. If the dashboard *one region* shows that all slots are
        # busy, add agents or raise `agent.slots`. To prefer this job, run `sealift job limit JOB --priority 9`.
        expr: >-
          max by (position, region) (sealift_target_running_seconds) > 900 + max by
          (position, region) (sealift_target_size_bytes) / 1e7 unless max by (position,
          region) (sealift_target_limit_bytes_per_second)
          unless on () max(sealift_problems{code="HEAD_OFFICE_CUT_OFF"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            A copy to {{ $labels.region }} has run for
            {{ $value | humanizeDuration }}, longer than expected for its size
          runbook: docs/reference/alerts.md#sealiftjoblate
      - alert: SealiftQueueOld
        # A copy has been queued for an hour. Look for a stuck job in `sealift job list`. If the region has free slots,
        # raise `copy.running-per-region`, and restart the coordinators one after the other. Otherwise add agents.
        expr: >-
          max by (region) (sealift_queue_age_seconds) > 3600
          unless on () max(sealift_problems{code="HEAD_OFFICE_CUT_OFF"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The first target in the queue of region {{ $labels.region }} has waited for
            {{ $value | humanizeDuration }}
          runbook: docs/reference/alerts.md#sealiftqueueold
      - alert: SealiftTaskLag
        # A region's agents run, but take no tasks. Search their logs for `cannot take tasks, trying again` and `task
        # rejected`, and look at the share group: `kafka-share-groups.sh --bootstrap-server HOST:PORT --command-config
        # admin.properties --describe --group sealift.agents.REGION`.
        #
        # If agents may not read their topic, restore the rights of their Kafka user. After a
        # `GroupMaxSizeReachedException`, raise the [brokers' limits](docs/reference/kafka.md#topics). Otherwise restart
        # one agent of the region.
        expr: >-
          max by (region) (sealift_task_lag) > 0 and on (region) max by (region)
          (sealift_agents{state="alive"}) > 0 and on (region) max by (region)
          (sealift_slots{state="busy"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} tasks wait for region {{ $labels.region }}, but no agent takes them
          runbook: docs/reference/alerts.md#sealifttasklag
      - alert: SealiftManyRetries
        # Many tasks are published again. In `sealift_redispatches_total`, the reasons `unstarted` and `silent` are
        # timeouts. For the others, look up the [code](#sealiftattemptsfail) of `sealift_attempt_failures_total`.
        expr: sum(rate(sealift_redispatches_total[10m])) * 60 > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanize }} tasks a minute are published again
          runbook: docs/reference/alerts.md#sealiftmanyretries
      - alert: SealiftFencedResults
        # Agents report too late, so work may be done twice. Look for long pauses of their JVM
        # (`jvm_gc_pause_seconds_max`), a lack of CPU time, or a slow Kafka.
        expr: sum(rate(sealift_fenced_results_total[10m])) * 60 > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanize }} results a minute are ignored because they are too late
          runbook: docs/reference/alerts.md#sealiftfencedresults
      - alert: SealiftAttemptsFail
        # The agent's log has the reason under `attempt failed`, and `sealift job show JOB` says what to do.
        #
        # - `SOURCE_UNREACHABLE`: check the source's [ports](docs/guides/sites.md#ports), or its tunnel.
        # - `STORE_FAILED`, `KEY_SERVICE_UNAVAILABLE`: check the disk of the store, or of the key ring.
        # - `SOURCE_CORRUPT`, `DIGEST_MISMATCH`: the copy [takes another source](docs/guides/s3.md#faulty-sources). If
        #   it has none, retry it after the source's [repair](docs/guides/s3.md#repair).
        # - `TRANSFER_CORRUPT`: the network or the memory of a machine alters data. No wrong data was stored.
        # - `INTERNAL`: a defect. The log has its cause under `attempt ended by a defect`.
        expr: >-
          sum by (region, code)
          (rate(sealift_attempt_failures_total{code!~"PAUSED|CANCELLED|AGENT_STOPPING|NO_TICKET"}[10m]))
          * 60 > 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanize }} attempts a minute fail in region {{ $labels.region
            }} with {{ $labels.code }}
          runbook: docs/reference/alerts.md#sealiftattemptsfail
      - alert: SealiftKeyServiceFails
        # New copies to the region fail, and running ones retry. Check that `agent.key-ring-directory` is mounted,
        # writable for the agent and not full, or [restore the key ring](docs/guides/backup.md). Then run `sealift job
        # retry JOB`.
        expr: >-
          sum by (region)
          (rate(sealift_kms_calls_seconds_count{outcome=~"key_service_unavailable|internal|defect"}[5m]))
          > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            The key service of region {{ $labels.region }} fails
          runbook: docs/reference/alerts.md#sealiftkeyservicefails
      - alert: SealiftKeyServiceSlow
        # Copies start more slowly. Move the key ring to a faster or less busy disk.
        expr: >-
          histogram_quantile(0.99, sum by (region, le)
          (rate(sealift_kms_calls_seconds_bucket[5m]))) > 2
          unless on () max(process_uptime_seconds{job="sealift-coordinator"}) < 900
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            One of a hundred calls to the key service of region {{ $labels.region }} takes more
            than {{ $value | humanizeDuration }}
          runbook: docs/reference/alerts.md#sealiftkeyserviceslow
      - alert: SealiftKeySoonDeleted
        # A key will be deleted within three days, and its images can then never be decrypted. The problem
        # `LOSS_SCHEDULED` names the only copies and VM disks among them, from the first day on. The console's page
        # **Keys** shows all of the key's images.
        #
        # To keep the key, run `sealift key cancel-deletion KEY`. To keep only an image, cancel the deletion, copy the
        # image with another key, and schedule the deletion again.
        expr: min by (region) (sealift_key_deletion_seconds) < 3 * 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            A key of region {{ $labels.region }} will be deleted in
            {{ $value | humanizeDuration }}, and its images can then never be decrypted
          runbook: docs/reference/alerts.md#sealiftkeysoondeleted
      - alert: SealiftStoreFull
        # Copies can fail with `NO_SPACE`. Hold the running ones with `sealift job pause JOB` while you [free some
        # space](docs/guides/troubleshooting.md#a-disk-is-full).
        expr: min by (region) (sealift_store_free_bytes / sealift_store_size_bytes) < 0.02
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            Only {{ $value | humanizePercentage }} of the store of region {{
            $labels.region }} is free
          runbook: docs/reference/alerts.md#sealiftstorefull
      - alert: SealiftDamageFound
        # The damage may be repaired already, but its cause remains. Look at the `reason` of the event
        # `io.sealift.snapshot.damaged`, the kernel's log and the disk's SMART values, and for programs that change the
        # store.
        expr: sum by (region) (increase(sealift_damage_found_total[1h])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            A check has found damage in the store of region {{ $labels.region }}
          runbook: docs/reference/alerts.md#sealiftdamagefound
      - alert: SealiftScrubLate
        # The [scrub](docs/guides/s3.md#scrub) is over a day late. Raise `--scrub-rate` or `--scrub-every` with `sealift
        # region set`.
        expr: max by (region) (sealift_scrub_late_seconds) > 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The scrub of region {{ $labels.region }} is {{ $value | humanizeDuration }} late
          runbook: docs/reference/alerts.md#sealiftscrublate
      - alert: SealiftRegionLags
        # An online region lacks a version of a rule that is over six hours old. `sealift image list` shows the reason.
        # A cancelled copy needs `sealift job retry JOB`. You can also [release without the
        # region](docs/guides/versions.md#absent-and-slow-sites). If copies take this long on your links, raise the
        # limit in the alert.
        expr: >-
          max by (region) (sealift_replication_lag_seconds) > 6 * 3600
          unless on (region) max by (region) (sealift_agents{state="alive"}) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            Region {{ $labels.region }} lacks a version that is {{ $value | humanizeDuration }} old
          runbook: docs/reference/alerts.md#sealiftregionlags
      - alert: SealiftAccessKeyExpires
        # Find the key with `sealift account list ACCOUNT`. Replace it with `sealift account key-rotate ACCOUNT KEY
        # --expires 90d`, or delete it.
        expr: min by (account) (sealift_access_key_remaining_seconds) < 7 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            An access key of account {{ $labels.account }} expires within a week, or has expired
          runbook: docs/reference/alerts.md#sealiftaccesskeyexpires
      - alert: SealiftCertificateExpires
        # Check the machine's clock first. If the certificate should [renew itself](docs/guides/sites.md#certificates),
        # search the logs for `certificate not renewed`. Otherwise [replace
        # it](docs/reference/operations.md#certificates-and-secrets). If the tag `certificate` is `agent-control`,
        # restart the agent. If it is `kafka-broker`, find the broker with `openssl s_client -connect HOST:PORT
        # </dev/null | openssl x509 -noout -subject -enddate`.
        expr: >-
          min by (job, instance, certificate) (sealift_certificate_remaining_seconds) <
          14 * 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Certificate {{ $labels.certificate }} of {{ $labels.instance }} expires in
            {{ $value | humanizeDuration }}
          runbook: docs/reference/alerts.md#sealiftcertificateexpires
      # Tunnels and buckets cannot use sendfile, so their bytes are no reason for this alert.
      - alert: SealiftSendfileShareFallen
        # Copies are correct, but need more CPU time. Tunnels and buckets [are never
        # zero-copy](docs/dev/agent-http.md#zero-copy), and do not count here. The alarm is false if Prometheus does not
        # scrape all agents. Otherwise find the source in `sealift_bytes_total{path="sendfile"}`, restart its agent, and
        # keep its log.
        expr: >-
          cluster:sealift_sendfile:ratio_rate5m and
          sum(rate(sealift_bytes_total{path=~"sendfile|tunnelled|relayed"}[5m]))
          / sum(rate(sealift_bytes_total{path="user-copy"}[5m])) < 0.9 and
          sum(rate(sealift_bytes_total{path="user-copy"}[5m])) > 1e6
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Only {{ $value | humanizePercentage }} of the blocks are sent by sendfile
          runbook: docs/reference/alerts.md#sealiftsendfilesharefallen
      # Right after a start, Java has not compiled the code yet, and a few decisions make the percentile.
      - alert: SealiftDecisionsSlow
        # Jobs start late, but nothing is lost. Check the brokers' disks on the dashboard *Kafka and key service*, and
        # the coordinator's `jvm_gc_pause_seconds_max`. Give the brokers faster disks, or the coordinator more CPU and
        # memory.
        expr: >-
          cluster:sealift_decision_latency_seconds:p99_5m > 1
          unless on () max(process_uptime_seconds{job="sealift-coordinator"}) < 900
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            One of a hundred decisions takes more than {{ $value | humanizeDuration }}
            to become durable
          runbook: docs/reference/alerts.md#sealiftdecisionsslow
