# Each alert has a section in docs/reference/alerts.md, which its runbook annotation names.
groups:
  - name: sealift-alerts
    rules:
      # These two rules cover every problem of "sealift status", also those of later releases. The message is no
      # label of the alert, because it can change while the problem lasts. The count is for problems beyond the 100
      # that have a series of their own.
      - alert: SealiftProblem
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
        expr: (max(sealift_engine_owner) or vector(0)) < 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            No coordinator makes decisions. Start one; if one runs, check Kafka
          runbook: docs/reference/alerts.md#sealiftnoengineowner
      - alert: SealiftSeveralEngineOwners
        expr: sum(sealift_engine_owner) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $value }} coordinators report that they own the engine
          runbook: docs/reference/alerts.md#sealiftseveralengineowners
      - alert: SealiftKafkaProblem
        expr: max by (job, instance) (sealift_kafka_problems) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.job }} at {{ $labels.instance }} has problems with Kafka
          runbook: docs/reference/alerts.md#sealiftkafkaproblem
      - alert: SealiftKafkaDiskNearlyFull
        expr: min(sealift_kafka_disk_free_bytes) < 2147483648
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The disk of a Kafka broker has less than 2 GiB free
          runbook: docs/reference/alerts.md#sealiftkafkadisknearlyfull
      - alert: SealiftAuditFails
        expr: sum by (job, instance) (increase(sealift_audit_failures_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} at {{ $labels.instance }} cannot write its audit log"
          runbook: docs/reference/alerts.md#sealiftauditfails
      - alert: SealiftSetAside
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
        expr: max by (instance, region) (sealift_attempts_stuck) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Agent {{ $labels.instance }} of region {{ $labels.region }} hangs in a read or write
          runbook: docs/reference/alerts.md#sealiftattemptstuck
      - alert: SealiftJobStalled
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
        expr: sum(rate(sealift_redispatches_total[10m])) * 60 > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanize }} tasks a minute are published again
          runbook: docs/reference/alerts.md#sealiftmanyretries
      - alert: SealiftFencedResults
        expr: sum(rate(sealift_fenced_results_total[10m])) * 60 > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanize }} results a minute are ignored because they are too late
          runbook: docs/reference/alerts.md#sealiftfencedresults
      - alert: SealiftAttemptsFail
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
        expr: sum by (region) (increase(sealift_damage_found_total[1h])) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            A check has found damage in the store of region {{ $labels.region }}
          runbook: docs/reference/alerts.md#sealiftdamagefound
      - alert: SealiftScrubLate
        expr: max by (region) (sealift_scrub_late_seconds) > 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The scrub of region {{ $labels.region }} is {{ $value | humanizeDuration }} late
          runbook: docs/reference/alerts.md#sealiftscrublate
      - alert: SealiftRegionLags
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
        expr: min by (account) (sealift_access_key_remaining_seconds) < 7 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            An access key of account {{ $labels.account }} expires within a week, or has expired
          runbook: docs/reference/alerts.md#sealiftaccesskeyexpires
      - alert: SealiftCertificateExpires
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
