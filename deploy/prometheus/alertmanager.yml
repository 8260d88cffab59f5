# TrustMonitor tells of incidents itself. What comes this way is about TrustMonitor: send it to
# its operators, by another way than TrustMonitor's own channels.
route:
  receiver: operators
  group_by: [alertname]
  group_wait: 15s
  group_interval: 5m
  repeat_interval: 4h

receivers:
  # Name a receiver here; without one, alerts are seen in Alertmanager alone.
  - name: operators
    # webhook_configs: [{ url: https://hooks.example/operators }]
