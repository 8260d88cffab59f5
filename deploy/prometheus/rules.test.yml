# promtool test rules rules.test.yml
rule_files: [rules.yml]
evaluation_interval: 15s

tests:
  - name: a healthy network raises no alert
    interval: 15s
    input_series:
      - { series: 'up{job="trustmonitor", instance="coordinator-1:7070"}', values: '1x80' }
      - { series: 'trustmonitor_leases_fresh{instance="coordinator-1:7070"}', values: '1x80' }
      - { series: 'trustmonitor_database_up{instance="coordinator-1:7070"}', values: '1x80' }
      - { series: 'trustmonitor_notices_open{topic="broker.away"}', values: '0x80' }
      - { series: 'trustmonitor_agents_alive{region="eu"}', values: '1x80' }
      - { series: 'trustmonitor_agents_enrolled{region="eu"}', values: '1x80' }
      - { series: 'trustmonitor_log_size', values: '10+1x80' }
      - { series: 'trustmonitor_checkpoint_size', values: '9+1x80' }
      - { series: 'trustmonitor_checkpoint_age_seconds', values: '3x80' }
      - { series: 'trustmonitor_rounds_missed_total', values: '7x80' }
    alert_rule_test: &silent
      - { eval_time: 15m, alertname: TrustMonitorCoordinatorGone, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorDecidesNothing, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorDatabaseAway, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorNotice, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorRegionSilent, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorLogNotCosigned, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorRoundsMissed, exp_alerts: [] }

  - name: one of two coordinators is lost, then both
    interval: 15s
    input_series:
      - { series: 'up{job="trustmonitor", instance="a"}', values: '1x4 0x80' }
      - { series: 'up{job="trustmonitor", instance="b"}', values: '1x40 0x40' }
      - { series: 'trustmonitor_leases_fresh{instance="a"}', values: '1x4 stale' }
      - { series: 'trustmonitor_leases_fresh{instance="b"}', values: '1x40 stale' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrustMonitorCoordinatorGone
        exp_alerts:
          - exp_labels: { severity: warning, job: trustmonitor, instance: a }
            exp_annotations:
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/server.lost.md
              summary: Coordinator a is unreachable
              description: Any other coordinators take over its shards within 15 seconds.
      - { eval_time: 5m, alertname: TrustMonitorDecidesNothing, exp_alerts: [] }
      - eval_time: 15m
        alertname: TrustMonitorDecidesNothing
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/server.lost.md
              summary: No coordinator is running checks
              description: Nothing is monitored. Check the coordinators and the database.

  # Scrapes continue, because /metrics accepts a recently valid token.
  - name: the database is unavailable, and comes back
    interval: 15s
    input_series:
      - { series: 'up{job="trustmonitor", instance="a"}', values: '1x80' }
      - { series: 'trustmonitor_database_up{instance="a"}', values: '1x4 0x35 1x40' }
      - { series: 'trustmonitor_leases_fresh{instance="a"}', values: '1x4 0x35 1x40' }
    alert_rule_test:
      - { eval_time: 90s, alertname: TrustMonitorDatabaseAway, exp_alerts: [] }
      - eval_time: 5m
        alertname: TrustMonitorDatabaseAway
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/coordinator.md#databaseaway-a-coordinator-cannot-reach-the-database
              summary: No coordinator reaches the database
              description: Decisions wait in memory and results in the agents.
      - { eval_time: 5m, alertname: TrustMonitorCoordinatorGone, exp_alerts: [] }
      - { eval_time: 15m, alertname: TrustMonitorDatabaseAway, exp_alerts: [] }

  - name: a region falls silent; the witnesses refuse
    interval: 15s
    input_series:
      - { series: 'trustmonitor_agents_alive{region="eu", instance="a"}', values: '1x4 0x80' }
      - { series: 'trustmonitor_agents_alive{region="us", instance="a"}', values: '1x80' }
      - { series: 'trustmonitor_agents_enrolled{region="eu", instance="a"}', values: '1x80' }
      - { series: 'trustmonitor_agents_enrolled{region="us", instance="a"}', values: '1x80' }
      # This region is drained.
      - { series: 'trustmonitor_agents_alive{region="ap", instance="a"}', values: '0x80' }
      - { series: 'trustmonitor_agents_enrolled{region="ap", instance="a"}', values: '1x80' }
      - { series: 'trustmonitor_region_drained{region="ap", instance="a"}', values: '1x80' }
      - { series: 'trustmonitor_log_size', values: '10+1x80' }
      - { series: 'trustmonitor_checkpoint_size', values: '10x80' }
      - { series: 'trustmonitor_checkpoint_age_seconds', values: '0+15x80' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TrustMonitorRegionSilent
        exp_alerts:
          - exp_labels: { severity: warning, region: eu }
            exp_annotations:
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/region.md#regionlost-a-region-has-no-agents-online
              summary: No agent of eu is connected
              description: The others decide without it.
      - eval_time: 15m
        alertname: TrustMonitorLogNotCosigned
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/log.refused.md
              summary: The log has had no cosigned head for 60 leaves
              description: >-
                Witnesses are away, or refuse: a refusal is in the coordinator's log as an error. Incidents have
                no evidence until it is fixed.

  - name: DORA alerts need a bad figure and enough samples
    interval: 1m
    input_series:
      - { series: 'trustmonitor_dora_change_failure_ratio{service="bad"}', values: '0.25x30' }
      - { series: 'trustmonitor_dora_judged_deployments{service="bad"}', values: '8x30' }
      - { series: 'trustmonitor_dora_time_to_restore_seconds{service="bad"}', values: '7200x30' }
      - { series: 'trustmonitor_dora_resolved_incidents{service="bad"}', values: '3x30' }
      - { series: 'trustmonitor_dora_change_failure_ratio{service="good"}', values: '0.1x30' }
      - { series: 'trustmonitor_dora_judged_deployments{service="good"}', values: '20x30' }
      - { series: 'trustmonitor_dora_time_to_restore_seconds{service="good"}', values: '600x30' }
      - { series: 'trustmonitor_dora_resolved_incidents{service="good"}', values: '5x30' }
      - { series: 'trustmonitor_dora_change_failure_ratio{service="new"}', values: '1x30' }
      - { series: 'trustmonitor_dora_judged_deployments{service="new"}', values: '1x30' }
      - { series: 'trustmonitor_dora_time_to_restore_seconds{service="new"}', values: '7200x30' }
      - { series: 'trustmonitor_dora_resolved_incidents{service="new"}', values: '1x30' }
    alert_rule_test:
      - eval_time: 20m
        alertname: ChangeFailureRateHigh
        exp_alerts:
          - exp_labels: { severity: warning, service: bad }
            exp_annotations:
              summary: 25% of the deployments of bad failed in 30 days
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/dora.md
      - eval_time: 20m
        alertname: TimeToRestoreHigh
        exp_alerts:
          - exp_labels: { severity: warning, service: bad }
            exp_annotations:
              summary: The median incident of bad lasts 2h 0m 0s
              runbook_url: https://github.com/trustmonitor/trustmonitor/blob/main/docs/runbooks/dora.md

  - name: verdicts and steps get the labels of their monitor, also during a takeover
    interval: 15s
    input_series:
      - {
          series: 'trustmonitor_monitor_info{instance="a", monitor="shop", label_env="prod"}',
          values: '1x8',
        }
      - {
          series: 'trustmonitor_monitor_info{instance="b", monitor="shop", label_env="prod"}',
          values: '1x8',
        }
      - {
          series: 'trustmonitor_monitor_verdict_info{instance="a", monitor="shop", verdict="down"}',
          values: '1x8',
        }
      - {
          series: 'trustmonitor_monitor_verdict_info{instance="b", monitor="shop", verdict="down"}',
          values: '1x8',
        }
      - {
          series: 'trustmonitor_step_duration_seconds{instance="a", monitor="shop", step="cart"}',
          values: '1x8',
        }
      - {
          series: 'trustmonitor_step_duration_seconds{instance="a", monitor="shop", step="pay"}',
          values: '3x8',
        }
    promql_expr_test:
      - expr: sum by (monitor, verdict) (trustmonitor:monitor_verdict:info{label_env="prod"})
        eval_time: 1m
        exp_samples: [{ labels: '{monitor="shop", verdict="down"}', value: 1 }]
      - expr: sum by (step) (trustmonitor:step_duration_seconds:max{label_env="prod"})
        eval_time: 1m
        exp_samples: [{ labels: '{step="pay"}', value: 3 }]

  - name: half of the checks run on a busy agent
    interval: 1m
    input_series:
      - { series: 'trustmonitor_results_total', values: '0+10x40' }
      - { series: 'trustmonitor_results_busy_total', values: '0+5x40' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="TrustMonitorAgentsBusy", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="TrustMonitorAgentsBusy"}', value: 1 }]
