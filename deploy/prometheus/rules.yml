# Alerts about TrustMonitor itself. It reports its own faults (docs/reliability.md), but these rules
# also fire when it is down or cannot send notifications.
groups:
  - name: trustmonitor
    rules:
      - record: trustmonitor:round_lateness_seconds:p99
        expr: histogram_quantile(0.99, sum by (le) (rate(trustmonitor_round_lateness_seconds_bucket[5m])))

      - alert: TrustMonitorCoordinatorGone
        expr: up{job="trustmonitor"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Coordinator {{ $labels.instance }} is unreachable
          description: Any other coordinators take over its shards within 15 seconds.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/server.lost.md

      - alert: TrustMonitorDecidesNothing
        expr: (sum(trustmonitor_leases_fresh) or vector(0)) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No coordinator is running checks
          description: Nothing is monitored. Check the coordinators and the database.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/server.lost.md

      - alert: TrustMonitorDatabaseAway
        expr: max(trustmonitor_database_up) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No coordinator reaches the database
          description: Decisions wait in memory and results in the agents.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#databaseaway-a-coordinator-cannot-reach-the-database

      - alert: TrustMonitorNotice
        expr: max by (topic) (trustmonitor_notices_open) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Monitoring problem: {{ $labels.topic }}'
          description: trustmonitor status shows the notice.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/README.md#{{ $labels.topic }}

      - alert: TrustMonitorRoundsLate
        expr: trustmonitor:round_lateness_seconds:p99 > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 1% of checks start {{ $value | humanizeDuration }} late
          description: Detection gets slower. Add a coordinator, or look at the load of this one.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#roundsoverdue-checks-are-late

      - alert: TrustMonitorRoundsMissed
        expr: sum(rate(trustmonitor_rounds_missed_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Checks are being skipped, {{ $value | humanize }} a second
          description: The database was unavailable, or the coordinators are overloaded.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#roundsoverdue-checks-are-late

      - alert: TrustMonitorRegionSilent
        expr: |
          max by (region) (trustmonitor_agents_alive) == 0 and max by (region) (trustmonitor_agents_enrolled) > 0
            unless max by (region) (trustmonitor_region_drained) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: No agent of {{ $labels.region }} is connected
          description: The others decide without it.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/region.md#regionlost-a-region-has-no-agents-online

      - alert: TrustMonitorRegionQuarantined
        expr: max by (region) (trustmonitor_region_quarantined) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.region }} is in quarantine'
          description: trustmonitor regions says why, and how far its probation is.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/region.md#regionquarantined-a-region-is-quarantined

      - alert: TrustMonitorMessagesWait
        expr: max(trustmonitor_outbox_oldest_seconds) > 600
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: A message has waited for {{ $value | humanizeDuration }}
          description: People are not notified. GET /v1/channels/{id}/deliveries says why.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/outbox.md#outboxgrowing-notifications-are-delayed

      - alert: TrustMonitorMessagesGivenUp
        expr: sum(increase(trustmonitor_messages_given_up_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: Notifications failed permanently
          description: They will not be retried. GET /v1/channels/{id}/deliveries says which, and why.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/outbox.md

      - alert: TrustMonitorLogNotCosigned
        expr: max(trustmonitor_log_size) - max(trustmonitor_checkpoint_size) > 0 and max(trustmonitor_checkpoint_age_seconds) > 300
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The log has had no cosigned head for {{ $value | humanize }} leaves
          description: >-
            Witnesses are away, or refuse: a refusal is in the coordinator's log as an error. Incidents have
            no evidence until it is fixed.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/log.refused.md

      - alert: TrustMonitorClockSkew
        expr: max by (agent, region) (abs(trustmonitor_agent_clock_skew_seconds)) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.agent }} is off by {{ $value | humanizeDuration }}
          description: Its results will be refused as skewed. Look at its NTP.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/clock.wrong.md

      - alert: TrustMonitorSpoolGrows
        expr: max by (agent, region) (trustmonitor_agent_spooled_batches) > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.agent }} keeps {{ $value }} batches that have no receipt'
          description: Its connection to the broker, or the database, is too slow. The spool is bounded.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#brokeraway-the-broker-cannot-be-reached

      - alert: TrustMonitorAgentsBusy
        expr: sum(rate(trustmonitor_results_busy_total[10m])) / sum(rate(trustmonitor_results_total[10m])) > 0.2
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the checks ran on a busy agent'
          description: Their response times include the agent's own delay. Give the agents more CPU.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/disk.md#resourceexhausted-a-machine-has-run-out-of-disk-memory-cpu-or-file-descriptors

      - alert: TrustMonitorSetAside
        expr: sum(increase(trustmonitor_set_aside_total[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: The database rejected a write
          description: This is a bug in TrustMonitor. Please report it with the coordinator's log.
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#writerejected-the-database-rejected-a-write

  # For your own alerts: these series have each monitor's name, type, group and labels.
  - name: trustmonitor-monitors
    rules:
      - record: trustmonitor:monitor_verdict:info
        expr: |
          max without (instance) (
            trustmonitor_monitor_info * on (job, instance, monitor) group_left (verdict) trustmonitor_monitor_verdict_info
          )

      - record: trustmonitor:step_duration_seconds:max
        expr: |
          max without (instance) (
            trustmonitor_monitor_info * on (job, instance, monitor) group_left (step)
              topk by (job, instance, monitor) (1, trustmonitor_step_duration_seconds)
          )

  # About your services. Adjust the thresholds to your targets.
  - name: trustmonitor-dora
    rules:
      - alert: ChangeFailureRateHigh
        expr: max by (service) (trustmonitor_dora_change_failure_ratio and trustmonitor_dora_judged_deployments >= 5) > 0.15
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the deployments of {{ $labels.service }} failed in 30 days'
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/dora.md

      - alert: TimeToRestoreHigh
        expr: max by (service) (trustmonitor_dora_time_to_restore_seconds and trustmonitor_dora_resolved_incidents >= 3) > 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The median incident of {{ $labels.service }} lasts {{ $value | humanizeDuration }}
          runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/dora.md
