alerting:
  slack: { webhook-url: '${SLACK}' }
x-usual: &usual
  interval: 30s
  client: { timeout: 5s, insecure: true }
  alerts: [{ type: slack, failure-threshold: 4, success-threshold: 3 }]
endpoints:
  - name: Front page
    group: Shop
    <<: *usual
    url: https://${SHOP_HOST}/?a=$PAGE
    headers: { Authorization: 'Bearer ${TOKEN}', X-Price: '5$$' }
    conditions:
      - '[STATUS] == any(200, 429)'
      - '[RESPONSE_TIME] < 300'
      - '[BODY] == pat(*<h1>Welcome</h1>*)'
      - '[BODY].user.name != pat(jo*n)'
      - '[BODY].count >= 3'
      - '[BODY].state == UP'
      - 'len([BODY].items) == 2'
      - 'has([BODY].errors) == false'
      - '[HEADER].Content-Type == pat(*json*)'
      - '[CERTIFICATE_EXPIRATION] > 48h'
      - '[DOMAIN_EXPIRATION] > 720h'
      - 'age([BODY].at) < 10m'
  - name: Front page
    group: Blog
    url: https://blog.example/
    method: post
    graphql: true
    body: '{ posts { id } }'
    client: { ignore-redirect: true, dns-resolver: 'udp://192.0.2.1:53' }
    extra-labels: { team: blog, tier: 2 }
    conditions: ['[CONNECTED] == true']
  - name: resolver
    url: 8.8.8.8:53
    dns: { query-name: shop.example., query-type: A }
    conditions: ['[BODY] == 192.0.2.1', '[DNS_RCODE] == NOERROR', '[STATUS] == 200']
  - {
      name: router,
      url: 'icmp://192.0.2.9',
      interval: 1m30s,
      enabled: false,
      conditions: ['[CONNECTED] == true'],
    }
  - {
      name: database,
      url: 'tcp://db.example:5432',
      conditions: ['[CONNECTED] == true', '[RESPONSE_TIME] < 1s'],
    }
  - { name: imap, url: 'tls://[2001:db8::1]:993', conditions: ['[CERTIFICATE_EXPIRATION] > 100'] }
  - { name: mail, url: 'starttls://mail.example:587', conditions: ['[CONNECTED] == true'] }
  - { name: chat, url: 'wss://chat.example/ws', body: ping, conditions: ['[BODY] == pong'] }
  - { name: bastion, url: 'ssh://bastion.example:2222', conditions: ['[CONNECTED] == true'] }
  - { name: rpc, url: 'grpc://rpc.example:50051', conditions: ['[CONNECTED] == true'] }
  - { name: syslog, url: 'sctp://log.example:514', conditions: ['[CONNECTED] == true'] }
  - { name: nowhere, url: 'https://', conditions: ['[STATUS] == 200'] }
external-endpoints:
  - { name: backup, token: secret-token, heartbeat: { interval: 24h } }
  - { name: silent, token: secret-token }
