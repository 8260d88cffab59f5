# For deploy/compose. Elsewhere, copy the jobs and change the targets.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [rules.yml]

alerting:
  alertmanagers:
    - static_configs: [{ targets: ['alertmanager:9093'] }]

scrape_configs:
  # Scrape every coordinator: each reports only its own monitors.
  - job_name: trustmonitor
    authorization: { credentials_file: trustmonitor.token }
    static_configs: [{ targets: ['coordinator-1:7070', 'coordinator-2:7070'] }]

  - job_name: trustmonitor-agents
    static_configs:
      - targets: ['agent-eu-west-1:9464', 'agent-us-east-1:9464', 'agent-ap-south-1:9464']
