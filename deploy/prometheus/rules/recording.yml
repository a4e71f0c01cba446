# Every coordinator reports the same state. So take the maximum over coordinators, never the sum.
# Add up the counters of agents.
groups:
  - name: sealift-recording
    rules:
      - record: region:sealift_bytes:rate5m
        expr: sum by (region, path) (rate(sealift_bytes_total[5m]))
      - record: region:sealift_stage_seconds:rate5m
        expr: sum by (region, stage) (rate(sealift_stage_time_seconds_total[5m]))
      - record: region:sealift_attempt_failures:rate5m
        expr: sum by (region, code) (rate(sealift_attempt_failures_total[5m]))
      - record: region:sealift_kms_calls:rate5m
        expr: sum by (region, operation, outcome) (rate(sealift_kms_calls_seconds_count[5m]))
      - record: region:sealift_kms_latency_seconds:p99_5m
        expr: >-
          histogram_quantile(0.99,
          sum by (region, operation, le) (rate(sealift_kms_calls_seconds_bucket[5m])))
      - record: cluster:sealift_decision_latency_seconds:p99_5m
        expr: histogram_quantile(0.99, sum by (le) (rate(sealift_decision_latency_seconds_bucket[5m])))
      - record: region:sealift_task_wait_seconds:p95_5m
        expr: >-
          histogram_quantile(0.95, sum by (region, le) (rate(sealift_task_wait_seconds_bucket[5m])))
      - record: region:sealift_store_free:ratio
        expr: min by (region) (sealift_store_free_bytes / sealift_store_size_bytes)
      # Bytes sent by sendfile, divided by the bytes that other agents received. It is 1
      # if no byte was copied in memory on its way, as in a tunnel. Senders count earlier, so it needs a cap.
      - record: cluster:sealift_sendfile:ratio_rate5m
        expr: >-
          clamp_max(sum(rate(sealift_bytes_total{path="sendfile"}[5m]))
          / sum(rate(sealift_bytes_total{path="user-copy"}[5m])), 1)
