# promtool test rules: each alert fires when it should, and not sooner.
rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - { series: restow_oldest_gated_pod_age_seconds, values: "0 60 120 180 240 300" }
      - { series: restow_sweeper_alive, values: "1x5 0x10" }
      - { series: restow_run_paused, values: "0 0 1x30" }
      - { series: 'restow_slots_taken_back_total{pod="a"}', values: "0 1 2 3 4 4x20" }
      - { series: restow_last_snapshot_timestamp_seconds, values: "0x300" }
    alert_rule_test:
      - { eval_time: 3m, alertname: RestowPodsWait, exp_alerts: [] }
      - eval_time: 4m
        alertname: RestowPodsWait
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: A pod has been held by the Restow scheduling gate for 4m 0s
              description: "Run `kubectl restow sweep` to release gated pods. `kubectl restow status` shows whether a run is in progress."
      - { eval_time: 10m, alertname: RestowNobodySweeps, exp_alerts: [] }
      - eval_time: 11m
        alertname: RestowNobodySweeps
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: No sweeper is running to release gated pods after a client crash
              description: Check the Deployment restow-sweeper. Until it is running, replicas move without scheduling gates.
      - { eval_time: 16m, alertname: RestowRunPaused, exp_alerts: [] }
      - eval_time: 17m
        alertname: RestowRunPaused
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: A run is paused
              description: "Run `kubectl restow status` for the reason, then `resume`, `rollback` or `abort`."
      - { eval_time: 2m, alertname: RestowSlotsTakenBack, exp_alerts: [] }
      - eval_time: 5m
        alertname: RestowSlotsTakenBack
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: Moves are failing repeatedly
              description: Replacement pods did not become Ready on their target nodes, so the moves were undone. Check the agent's log.
      - { eval_time: 3h, alertname: RestowServiceNotTold, exp_alerts: [] }
      - eval_time: 200m
        alertname: RestowServiceNotTold
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The service has received no recent snapshot of this cluster
              description: Plans are based on a stale snapshot. Check the agent's log.
