apiVersion: trustmonitor/v1
owner: acme/shop
regions: { everywhere: ['*'] }
defaults: { interval: 10s, regions: [everywhere] }
notifications:
  - { id: ops, type: webhook, url: 'http://127.0.0.1:9/ops', secrets: ['whsec_CCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCCC'] }
routing: { notify: [ops] }
monitors:
  - name: Checkout
    url: http://127.0.0.1:35961/
    labels: { team: shop }
    http: { headers: { authorization: { secret: 'Bearer kept' } } }
    slo: { target: 99.9, window: 30d }
  - { name: Port, type: tcp, host: 127.0.0.1, port: 35961, dependsOn: [checkout] }
  - { name: Nightly backup, type: heartbeat, heartbeat: { period: 1d, grace: 30m } }
