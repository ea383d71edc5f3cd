# Generated from client/install: npx vitest run test/client/chart.test.ts --update
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: restow
  namespace: restow-system
spec:
  groups:
    - name: restow
      rules:
        - alert: RestowPodsWait
          expr: max(restow_oldest_gated_pod_age_seconds) > 120
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: New pods have waited for a node for {{ $value | humanizeDuration }}
            description: "`kubectl restow sweep` lets them go. `kubectl restow status` says
              whether a run is under way."
        - alert: RestowNobodySweeps
          expr: max(restow_sweeper_alive) == 0 or absent(restow_sweeper_alive)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: Nobody would let new pods go if a client died while it moves replicas
            description: Look at the Deployment restow-sweeper. Until it runs, replicas are
              moved without gates.
        - alert: RestowRunAbandoned
          expr: max(restow_run_abandoned) == 1
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: A run has lost its client
            description: The sweeper undoes the moves under way. Then run `kubectl restow
              resume`, `rollback` or `abort`.
        - alert: RestowRunPaused
          expr: max(restow_run_paused) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: A run waits for somebody to decide
            description: "`kubectl restow status` says why; then resume, rollback or abort."
        - alert: RestowSlotsTakenBack
          expr: sum(increase(restow_slots_taken_back_total[6h])) >= 3
          labels:
            severity: warning
          annotations:
            summary: Moves fail again and again
            description: The new copies did not get Ready where the plans wanted them, and
              were taken back. The log of the agent says why.
        - alert: RestowServiceNotTold
          expr: time() - max(restow_last_snapshot_timestamp_seconds) > 3 * 3600
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The service has not heard of this cluster for {{ $value |
              humanizeDuration }}
            description: Its plans are for what the cluster was like then. The log of the
              agent says why.
