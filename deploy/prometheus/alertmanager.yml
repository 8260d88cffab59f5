# These alerts are about TrustMonitor itself, so deliver them independently of its own channels.
route:
  receiver: operators
  group_by: [alertname]
  group_wait: 15s
  group_interval: 5m
  repeat_interval: 4h

receivers:
  # Add a receiver here, or alerts appear only in Alertmanager.
  - name: operators
    # webhook_configs: [{ url: https://hooks.example/operators }]
