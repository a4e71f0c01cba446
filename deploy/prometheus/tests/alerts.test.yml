# Each alert in a cluster where it must sound, and in one where it must not.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml
evaluation_interval: 1m
tests:
  - name: SealiftProblem
    interval: 1m
    input_series:
      - series: 'sealift_problem_age_seconds{instance="c:1",code="IMAGES_LOST",severity="NEEDS_PERSON",subject="acme/south",message="south has lost an image",advice="Repair it."}'
        values: '0+60x40'
      - series: 'sealift_problem_age_seconds{instance="c:2",code="IMAGES_LOST",severity="NEEDS_PERSON",subject="acme/south",message="south has lost an image",advice="Repair it."}'
        values: '0+60x40'
      - series: 'sealift_problems{code="IMAGES_LOST",severity="NEEDS_PERSON"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftProblem
        exp_alerts:
          - exp_labels:
              severity: "critical"
              code: "IMAGES_LOST"
              subject: "acme/south"
            exp_annotations:
              summary: "south has lost an image"
              description: "Repair it."
              runbook: "docs/reference/alerts.md#sealiftproblem"
  - name: SealiftProblem fires for a code and a severity of a later release, and without a series of its own
    interval: 1m
    input_series:
      - series: 'sealift_problems{code="NEW",severity="NEWER"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftProblem
        exp_alerts:
          - exp_labels:
              severity: "critical"
              code: "NEW"
            exp_annotations:
              summary: "Sealift reports NEW"
              description: "Run sealift status --all."
              runbook: "docs/reference/alerts.md#sealiftproblem"
  - name: SealiftProblem is quiet
    interval: 1m
    input_series:
      - series: 'sealift_problem_age_seconds{instance="c:1",code="IMAGES_LOST",severity="WARNING",subject="acme/south",message="south is behind",advice="Repair it."}'
        values: '0+60x40'
      - series: 'sealift_problems{code="IMAGES_LOST",severity="NEEDS_PERSON"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftProblem
  - name: SealiftWarning
    interval: 1m
    input_series:
      - series: 'sealift_problem_age_seconds{instance="c:1",code="SITE_BEHIND",severity="WARNING",subject="acme/south",message="south is behind",advice="Repair it."}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 20m
        alertname: SealiftWarning
        exp_alerts:
          - exp_labels:
              severity: "warning"
              code: "SITE_BEHIND"
              subject: "acme/south"
            exp_annotations:
              summary: "south is behind"
              description: "Repair it."
              runbook: "docs/reference/alerts.md#sealiftwarning"
  - name: SealiftWarning is quiet
    interval: 1m
    input_series:
      - series: 'sealift_problem_age_seconds{instance="c:1",code="SITE_BEHIND",severity="WARNING",subject="acme/south",message="south is behind",advice="Repair it."}'
        values: '0+60x9 stale'
    alert_rule_test:
      - eval_time: 20m
        alertname: SealiftWarning
  - name: SealiftTargetDown
    interval: 1m
    input_series:
      - series: 'up{job="sealift-region-agent",instance="a:1"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftTargetDown
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "sealift-region-agent"
              instance: "a:1"
            exp_annotations:
              summary: "sealift-region-agent at a:1 does not answer"
              runbook: "docs/reference/alerts.md#sealifttargetdown"
  - name: SealiftTargetDown is quiet
    interval: 1m
    input_series:
      - series: 'up{job="sealift-region-agent",instance="a:1"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftTargetDown
  - name: SealiftNoEngineOwner
    interval: 1m
    input_series:
      - series: 'sealift_engine_owner{instance="c:1"}'
        values: '0x40'
      - series: 'sealift_engine_owner{instance="c:2"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftNoEngineOwner
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "No coordinator makes decisions. Start one; if one runs, check Kafka"
              runbook: "docs/reference/alerts.md#sealiftnoengineowner"
  - name: SealiftNoEngineOwner is quiet
    interval: 1m
    input_series:
      - series: 'sealift_engine_owner{instance="c:1"}'
        values: '0x40'
      - series: 'sealift_engine_owner{instance="c:2"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftNoEngineOwner
  - name: SealiftSeveralEngineOwners
    interval: 1m
    input_series:
      - series: 'sealift_engine_owner{instance="c:1"}'
        values: '1x40'
      - series: 'sealift_engine_owner{instance="c:2"}'
        values: '1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftSeveralEngineOwners
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "2 coordinators report that they own the engine"
              runbook: "docs/reference/alerts.md#sealiftseveralengineowners"
  - name: SealiftSeveralEngineOwners is quiet
    interval: 1m
    input_series:
      - series: 'sealift_engine_owner{instance="c:1"}'
        values: '1x40'
      - series: 'sealift_engine_owner{instance="c:2"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftSeveralEngineOwners
  - name: SealiftKafkaProblem
    interval: 1m
    input_series:
      - series: 'sealift_kafka_problems{job="sealift-region-agent",instance="a:1",region="north"}'
        values: '0 0 2x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftKafkaProblem
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "sealift-region-agent"
              instance: "a:1"
            exp_annotations:
              summary: "sealift-region-agent at a:1 has problems with Kafka"
              runbook: "docs/reference/alerts.md#sealiftkafkaproblem"
  - name: SealiftKafkaProblem is quiet
    interval: 1m
    input_series:
      - series: 'sealift_kafka_problems{job="sealift-region-agent",instance="a:1",region="north"}'
        values: '0 1 0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftKafkaProblem
  - name: SealiftKafkaDiskNearlyFull
    interval: 1m
    input_series:
      - series: 'sealift_kafka_disk_free_bytes{instance="c:1"}'
        values: '9e9 9e9 1e9x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftKafkaDiskNearlyFull
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "The disk of a Kafka broker has less than 2 GiB free"
              runbook: "docs/reference/alerts.md#sealiftkafkadisknearlyfull"
  - name: SealiftKafkaDiskNearlyFull is quiet
    interval: 1m
    input_series:
      - series: 'sealift_kafka_disk_free_bytes{instance="c:1"}'
        values: '9e9 1e9 1e9 9e9x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftKafkaDiskNearlyFull
  - name: SealiftAuditFails
    interval: 1m
    input_series:
      - series: 'sealift_audit_failures_total{job="sealift-coordinator",instance="c:1"}'
        values: '0 0 2x10 2x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftAuditFails
        exp_alerts:
          - exp_labels:
              severity: critical
              job: "sealift-coordinator"
              instance: "c:1"
            exp_annotations:
              summary: "sealift-coordinator at c:1 cannot write its audit log"
              runbook: "docs/reference/alerts.md#sealiftauditfails"
  - name: SealiftAuditFails is quiet
    interval: 1m
    input_series:
      - series: 'sealift_audit_failures_total{job="sealift-coordinator",instance="c:1"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftAuditFails
  - name: SealiftSetAside
    interval: 1m
    input_series:
      - series: 'sealift_set_aside_total{instance="c:1"}'
        values: '0 0 1x40'
      - series: 'sealift_set_aside_total{instance="c:2"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftSetAside
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: "c:1"
            exp_annotations:
              summary: "The coordinator at c:1 has set aside a record or task that it could not decide"
              runbook: "docs/reference/alerts.md#sealiftsetaside"
  - name: SealiftSetAside is quiet
    interval: 1m
    input_series:
      - series: 'sealift_set_aside_total{instance="c:1"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftSetAside
  - name: SealiftAgentSilent
    interval: 1m
    input_series:
      - series: 'sealift_agents{region="west",state="silent",instance="c:1"}'
        values: '1x9 2x100'
      - series: 'sealift_agents{region="west",state="silent",instance="c:2"}'
        values: '1x9 2x100'
    alert_rule_test:
      - eval_time: 20m
        alertname: SealiftAgentSilent
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "An agent of region west has stopped reporting without deregistering"
              runbook: "docs/reference/alerts.md#sealiftagentsilent"
      # It is known by then.
      - eval_time: 80m
        alertname: SealiftAgentSilent
  - name: SealiftAgentSilent is quiet
    interval: 1m
    input_series:
      - series: 'sealift_agents{region="west",state="silent",instance="c:1"}'
        values: '3x40'
      # It has just started, and has not read of any agent.
      - series: 'sealift_agents{region="west",state="silent",instance="c:2"}'
        values: '_x9 0 0 3x40'
    alert_rule_test:
      - eval_time: 20m
        alertname: SealiftAgentSilent
  - name: SealiftAttemptStuck
    interval: 1m
    input_series:
      - series: 'sealift_attempts_stuck{instance="west-1",region="west"}'
        values: '0 1 1 1 1'
    alert_rule_test:
      - eval_time: 4m
        alertname: SealiftAttemptStuck
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: "west-1"
              region: "west"
            exp_annotations:
              summary: "Agent west-1 of region west hangs in a read or write"
              runbook: "docs/reference/alerts.md#sealiftattemptstuck"
  - name: SealiftAttemptStuck is quiet
    interval: 1m
    input_series:
      - series: 'sealift_attempts_stuck{instance="west-1",region="west"}'
        values: '0 1 0 0 0'
    alert_rule_test:
      - eval_time: 4m
        alertname: SealiftAttemptStuck
  - name: SealiftJobStalled
    interval: 1m
    input_series:
      - series: 'sealift_target_stalled_seconds{position="1",region="west"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 15m
        alertname: SealiftJobStalled
        exp_alerts:
          - exp_labels:
              severity: critical
              position: "1"
              region: "west"
            exp_annotations:
              summary: "A copy to west has made no progress for 15m 0s"
              runbook: "docs/reference/alerts.md#sealiftjobstalled"
  - name: SealiftJobStalled is quiet
    interval: 1m
    input_series:
      - series: 'sealift_target_stalled_seconds{position="1",region="west"}'
        values: '0 60 120 180 0 60 120 180 0 60 120 180 0 60 120 180 0'
    alert_rule_test:
      - eval_time: 15m
        alertname: SealiftJobStalled
  - name: SealiftJobLate
    interval: 1m
    input_series:
      - series: 'sealift_target_running_seconds{position="1",region="west"}'
        values: '0+60x40'
      - series: 'sealift_target_size_bytes{position="1",region="west"}'
        values: '1e9x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftJobLate
        exp_alerts:
          - exp_labels:
              severity: warning
              position: "1"
              region: "west"
            exp_annotations:
              summary: "A copy to west has run for 30m 0s, longer than expected for its size"
              runbook: "docs/reference/alerts.md#sealiftjoblate"
  - name: SealiftJobLate is quiet
    interval: 1m
    input_series:
      - series: 'sealift_target_running_seconds{position="1",region="west"}'
        values: '0+60x40'
      - series: 'sealift_target_size_bytes{position="1",region="west"}'
        values: '1e9x40'
      - series: 'sealift_target_limit_bytes_per_second{position="1",region="west"}'
        values: '1000x40'
      - series: 'sealift_target_running_seconds{position="2",region="west"}'
        values: '0+60x40'
      - series: 'sealift_target_size_bytes{position="2",region="west"}'
        values: '1e11x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftJobLate
  - name: SealiftQueueOld
    interval: 1m
    input_series:
      - series: 'sealift_queue_age_seconds{region="west",instance="c:1"}'
        values: '4000+60x40'
      - series: 'sealift_queue_age_seconds{region="west",instance="c:2"}'
        values: '4000+60x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftQueueOld
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "The first target in the queue of region west has waited for 1h 16m 40s"
              runbook: "docs/reference/alerts.md#sealiftqueueold"
  - name: SealiftQueueOld is quiet
    interval: 1m
    input_series:
      - series: 'sealift_queue_age_seconds{region="west"}'
        values: '60x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftQueueOld
  - name: SealiftTaskLag
    interval: 1m
    input_series:
      - series: 'sealift_task_lag{region="west"}'
        values: '4x40'
      - series: 'sealift_agents{region="west",state="alive"}'
        values: '2x40'
      - series: 'sealift_slots{region="west",state="busy"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftTaskLag
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "4 tasks wait for region west, but no agent takes them"
              runbook: "docs/reference/alerts.md#sealifttasklag"
  - name: SealiftTaskLag is quiet
    interval: 1m
    input_series:
      - series: 'sealift_task_lag{region="west"}'
        values: '4x40'
      - series: 'sealift_agents{region="west",state="alive"}'
        values: '2x40'
      - series: 'sealift_slots{region="west",state="busy"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftTaskLag
  - name: SealiftManyRetries
    interval: 1m
    input_series:
      - series: 'sealift_redispatches_total{instance="c:1"}'
        values: '0+10x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftManyRetries
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "10 tasks a minute are published again"
              runbook: "docs/reference/alerts.md#sealiftmanyretries"
  - name: SealiftManyRetries is quiet
    interval: 1m
    input_series:
      - series: 'sealift_redispatches_total{instance="c:1"}'
        values: '0+1x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftManyRetries
  - name: SealiftFencedResults
    interval: 1m
    input_series:
      - series: 'sealift_fenced_results_total{instance="c:1"}'
        values: '0+10x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftFencedResults
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "10 results a minute are ignored because they are too late"
              runbook: "docs/reference/alerts.md#sealiftfencedresults"
  - name: SealiftFencedResults is quiet
    interval: 1m
    input_series:
      - series: 'sealift_fenced_results_total{instance="c:1"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftFencedResults
  - name: SealiftAttemptsFail
    interval: 1m
    input_series:
      - series: 'sealift_attempt_failures_total{region="west",code="STORE_FAILED"}'
        values: '0+10x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftAttemptsFail
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
              code: "STORE_FAILED"
            exp_annotations:
              summary: "10 attempts a minute fail in region west with STORE_FAILED"
              runbook: "docs/reference/alerts.md#sealiftattemptsfail"
  - name: SealiftAttemptsFail is quiet
    interval: 1m
    input_series:
      - series: 'sealift_attempt_failures_total{region="west",code="PAUSED"}'
        values: '0+10x40'
      - series: 'sealift_attempt_failures_total{region="west",code="STORE_FAILED"}'
        values: '3x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftAttemptsFail
  - name: SealiftKeyServiceFails
    interval: 1m
    input_series:
      - series: 'sealift_kms_calls_seconds_count{region="west",operation="wrap",outcome="key_service_unavailable"}'
        values: '0+3x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftKeyServiceFails
        exp_alerts:
          - exp_labels:
              severity: critical
              region: "west"
            exp_annotations:
              summary: "The key service of region west fails"
              runbook: "docs/reference/alerts.md#sealiftkeyservicefails"
  - name: SealiftKeyServiceFails is quiet
    interval: 1m
    input_series:
      - series: 'sealift_kms_calls_seconds_count{region="west",operation="wrap",outcome="key_disabled"}'
        values: '0+3x40'
      - series: 'sealift_kms_calls_seconds_count{region="west",operation="wrap",outcome="ok"}'
        values: '0+3x40'
    alert_rule_test:
      - eval_time: 10m
        alertname: SealiftKeyServiceFails
  - name: SealiftKeyServiceSlow
    interval: 1m
    input_series:
      - series: 'sealift_kms_calls_seconds_bucket{region="west",le="2.5"}'
        values: '0x40'
      - series: 'sealift_kms_calls_seconds_bucket{region="west",le="10"}'
        values: '0+60x40'
      - series: 'sealift_kms_calls_seconds_bucket{region="west",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftKeyServiceSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "One of a hundred calls to the key service of region west takes more than 9.925s"
              runbook: "docs/reference/alerts.md#sealiftkeyserviceslow"
  - name: SealiftKeyServiceSlow is quiet
    interval: 1m
    input_series:
      - series: 'sealift_kms_calls_seconds_bucket{region="west",le="0.1"}'
        values: '0+60x40'
      - series: 'sealift_kms_calls_seconds_bucket{region="west",le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftKeyServiceSlow
  - name: SealiftKeySoonDeleted
    interval: 1m
    input_series:
      - series: 'sealift_key_deletion_seconds{region="west",instance="c:1"}'
        values: '7200x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftKeySoonDeleted
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "A key of region west will be deleted in 2h 0m 0s, and its images can then never be decrypted"
              runbook: "docs/reference/alerts.md#sealiftkeysoondeleted"
  - name: SealiftKeySoonDeleted is quiet
    interval: 1m
    input_series:
      - series: 'sealift_key_deletion_seconds{region="west"}'
        values: '600000x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftKeySoonDeleted
  - name: SealiftStoreFull
    interval: 1m
    input_series:
      - series: 'sealift_store_free_bytes{region="west"}'
        values: '1x40'
      - series: 'sealift_store_size_bytes{region="west"}'
        values: '100x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftStoreFull
        exp_alerts:
          - exp_labels:
              severity: critical
              region: "west"
            exp_annotations:
              summary: "Only 1% of the store of region west is free"
              runbook: "docs/reference/alerts.md#sealiftstorefull"
  - name: SealiftStoreFull is quiet
    interval: 1m
    input_series:
      - series: 'sealift_store_free_bytes{region="west"}'
        values: '5x40'
      - series: 'sealift_store_size_bytes{region="west"}'
        values: '100x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftStoreFull
  - name: SealiftDamageFound
    interval: 1m
    input_series:
      - series: 'sealift_damage_found_total{region="west",instance="c:1"}'
        values: '0 1x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftDamageFound
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "A check has found damage in the store of region west"
              runbook: "docs/reference/alerts.md#sealiftdamagefound"
  - name: SealiftDamageFound is quiet
    interval: 1m
    input_series:
      - series: 'sealift_damage_found_total{region="west"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftDamageFound
  - name: SealiftScrubLate
    interval: 1m
    input_series:
      - series: 'sealift_scrub_late_seconds{region="west",instance="c:1"}'
        values: '90000x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftScrubLate
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "The scrub of region west is 1d 1h 0m 0s late"
              runbook: "docs/reference/alerts.md#sealiftscrublate"
  - name: SealiftScrubLate is quiet
    interval: 1m
    input_series:
      - series: 'sealift_scrub_late_seconds{region="west"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftScrubLate
  - name: SealiftRegionLags
    interval: 1m
    input_series:
      - series: 'sealift_replication_lag_seconds{region="west",instance="c:1"}'
        values: '21600+60x130'
    alert_rule_test:
      - eval_time: 2h
        alertname: SealiftRegionLags
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "Region west lacks a version that is 8h 0m 0s old"
              runbook: "docs/reference/alerts.md#sealiftregionlags"
  - name: SealiftHeadOfficeCutOff
    interval: 1m
    input_series:
      - series: 'sealift_problems{code="HEAD_OFFICE_CUT_OFF"}'
        values: '1x20'
      - series: 'sealift_agents{region="south",state="alive"}'
        values: '0x20'
      - series: 'sealift_agents{region="south",state="silent"}'
        values: '0 0 1x18'
      - series: 'sealift_region_offline{region="south"}'
        values: '0x20'
      - series: 'sealift_target_stalled_seconds{region="south"}'
        values: '900x20'
      - series: 'up{job="sealift-region-agent"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: SealiftAgentSilent
      - eval_time: 15m
        alertname: SealiftJobStalled
      - eval_time: 15m
        alertname: SealiftTargetDown
  - name: A cause silences its consequences
    interval: 1m
    input_series:
      - series: 'sealift_problems{code="KAFKA_UNAVAILABLE",severity="NEEDS_PERSON"}'
        values: '1x90'
      - series: 'sealift_agents{region="south",state="alive"}'
        values: '0x90'
      - series: 'sealift_replication_lag_seconds{region="south"}'
        values: '90000x90'
    alert_rule_test:
      - eval_time: 80m
        alertname: SealiftRegionLags
  - name: SealiftRegionLags is quiet
    interval: 1m
    input_series:
      - series: 'sealift_replication_lag_seconds{region="west",instance="c:1"}'
        values: '0+60x130'
      # A new region catches up with old versions.
      - series: 'sealift_replication_lag_seconds{region="east",instance="c:1"}'
        values: '0x80 900000x50'
    alert_rule_test:
      - eval_time: 2h
        alertname: SealiftRegionLags
  - name: SealiftAccessKeyExpires
    interval: 1m
    input_series:
      - series: 'sealift_access_key_remaining_seconds{account="images",instance="c:1"}'
        values: '86400-60x130'
    alert_rule_test:
      - eval_time: 2h
        alertname: SealiftAccessKeyExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              account: "images"
            exp_annotations:
              summary: "An access key of account images expires within a week, or has expired"
              runbook: "docs/reference/alerts.md#sealiftaccesskeyexpires"
  - name: SealiftAccessKeyExpires is quiet
    interval: 1m
    input_series:
      - series: 'sealift_access_key_remaining_seconds{account="images",instance="c:1"}'
        values: '864000-60x130'
    alert_rule_test:
      - eval_time: 2h
        alertname: SealiftAccessKeyExpires
  - name: SealiftCertificateExpires
    interval: 1m
    input_series:
      - series: 'sealift_certificate_remaining_seconds{job="sealift-region-agent",instance="a:1",certificate="agent-control"}'
        values: '7200x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: warning
              job: "sealift-region-agent"
              instance: "a:1"
              certificate: "agent-control"
            exp_annotations:
              summary: "Certificate agent-control of a:1 expires in 2h 0m 0s"
              runbook: "docs/reference/alerts.md#sealiftcertificateexpires"
  - name: SealiftCertificateExpires is quiet
    interval: 1m
    input_series:
      - series: 'sealift_certificate_remaining_seconds{instance="a:1",certificate="agent-control"}'
        values: '300000000x40'
    alert_rule_test:
      - eval_time: 5m
        alertname: SealiftCertificateExpires
  - name: SealiftSendfileShareFallen
    interval: 1m
    input_series:
      - series: 'sealift_bytes_total{path="sendfile"}'
        values: '0+300000000x40'
      - series: 'sealift_bytes_total{path="user-copy"}'
        values: '0+600000000x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftSendfileShareFallen
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "Only 50% of the blocks are sent by sendfile"
              runbook: "docs/reference/alerts.md#sealiftsendfilesharefallen"
  - name: Tunnelled bytes are not zero-copy, and raise no alert
    interval: 1m
    input_series:
      - series: 'sealift_bytes_total{path="sendfile"}'
        values: '0+150000000x40'
      - series: 'sealift_bytes_total{path="tunnelled"}'
        values: '0+450000000x40'
      - series: 'sealift_bytes_total{path="user-copy"}'
        values: '0+600000000x40'
    promql_expr_test:
      - eval_time: 30m
        expr: cluster:sealift_sendfile:ratio_rate5m
        exp_samples: [{ labels: "cluster:sealift_sendfile:ratio_rate5m", value: 0.25 }]
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftSendfileShareFallen
  - name: SealiftSendfileShareFallen is quiet
    interval: 1m
    input_series:
      - series: 'sealift_bytes_total{path="sendfile"}'
        values: '0+610000000x40'
      - series: 'sealift_bytes_total{path="user-copy"}'
        values: '0+600000000x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftSendfileShareFallen
  - name: SealiftDecisionsSlow
    interval: 1m
    input_series:
      - series: 'sealift_decision_latency_seconds_bucket{le="1"}'
        values: '0x40'
      - series: 'sealift_decision_latency_seconds_bucket{le="2.5"}'
        values: '0+60x40'
      - series: 'sealift_decision_latency_seconds_bucket{le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftDecisionsSlow
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "One of a hundred decisions takes more than 2.485s to become durable"
              runbook: "docs/reference/alerts.md#sealiftdecisionsslow"
  - name: SealiftDecisionsSlow is quiet
    interval: 1m
    input_series:
      - series: 'sealift_decision_latency_seconds_bucket{le="0.1"}'
        values: '0+60x40'
      - series: 'sealift_decision_latency_seconds_bucket{le="+Inf"}'
        values: '0+60x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftDecisionsSlow
  - name: SealiftAgentStopped
    interval: 1m
    input_series:
      - series: 'sealift_agents{region="west",state="alive"}'
        values: '2x20 1x20'
    alert_rule_test:
      - eval_time: 30m
        alertname: SealiftAgentStopped
        exp_alerts:
          - exp_labels:
              severity: warning
              region: "west"
            exp_annotations:
              summary: "Region west has fewer agents than usual"
              runbook: "docs/reference/alerts.md#sealiftagentstopped"
  - name: SealiftAgentStopped is quiet
    interval: 1m
    input_series:
      - series: 'sealift_agents{region="west",state="alive"}'
        values: '2x20 3x3 2x20'
    alert_rule_test:
      - eval_time: 40m
        alertname: SealiftAgentStopped
