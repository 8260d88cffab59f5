# `npm run docs` generates the schema of a Monitor's `spec`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: monitors.discovery.trustmonitor
  annotations:
    # Deleting the definition would delete every Monitor.
    helm.sh/resource-policy: keep
spec:
  group: discovery.trustmonitor
  scope: Namespaced
  names: { kind: Monitor, plural: monitors, singular: monitor }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      additionalPrinterColumns:
        - { name: Verdict, type: string, jsonPath: .status.verdict }
        - { name: Applied, type: string, jsonPath: '.status.conditions[0].status' }
        - { name: Id, type: string, jsonPath: .status.id }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          required: [ spec ]
          properties:
            spec:
              description: A monitor, as in a monitors file. The condition Applied reports further errors.
              type: object
              properties:
                id:
                  description: lower-case letters, digits and dashes; permanent
                  type: string
                name:
                  description: display name; required without `url` or `host`
                  type: string
                group:
                  description: a heading to list it under; routes can match it
                  type: string
                client:
                  description: the client that it belongs to, or `null` for none
                  type: string
                  nullable: true
                labels:
                  description: names and values that selectors match
                  type: object
                  additionalProperties:
                    type: string
                enabled:
                  description: '`false` pauses it'
                  type: boolean
                type:
                  description: see types
                  type: string
                  enum:
                    - http
                    - tcp
                    - tls
                    - dns
                    - icmp
                    - grpc
                    - websocket
                    - smtp
                    - udp
                    - dnssec
                    - plugin
                    - heartbeat
                    - journey
                    - browser
                    - vendor
                    - postgres
                    - mysql
                    - redis
                    - mongodb
                    - mqtt
                    - amqp
                    - snmp
                    - ntp
                    - docker
                    - composite
                url:
                  description: the target, for types that take a URL
                  type: string
                endpoint:
                  description: Write `url` instead.
                  type: string
                host:
                  description: the target, for types that take a name or an address
                  type: string
                port:
                  description: the port of `host`
                  type: integer
                interval:
                  description: time between rounds, from `1s` to `1d`
                  x-kubernetes-preserve-unknown-fields: true
                timeout:
                  description: the limit for a check with all its retries; at most the interval
                  x-kubernetes-preserve-unknown-fields: true
                retries:
                  description: extra attempts after transient network failures
                  type: integer
                degradedAfter:
                  description: slower responses count as degraded
                  x-kubernetes-preserve-unknown-fields: true
                ipFamily:
                  description: '`any`, `ipv4` or `ipv6`'
                  type: string
                  enum:
                    - any
                    - ipv4
                    - ipv6
                addresses:
                  description: '`all` checks every address'
                  type: string
                  enum:
                    - any
                    - all
                expect:
                  description: '`down`: nothing may answer'
                  type: string
                  enum:
                    - up
                    - down
                assertions:
                  description: see assertions
                  type: array
                  items:
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      subject:
                        type: string
                        enum:
                          - status
                          - latency
                          - body
                          - header
                          - json
                          - jsonSchema
                          - size
                          - sha256
                          - cert.daysLeft
                          - tls.version
                          - tls.cipher
                          - tls.keyExchange
                          - dns.answers
                          - dns.count
                          - dns.rcode
                          - loss
                          - warnings
                          - page
                      op:
                        type: string
                        enum:
                          - ==
                          - '!='
                          - <
                          - <=
                          - '>'
                          - '>='
                          - in
                          - not in
                          - contains
                          - not contains
                          - matches
                          - not matches
                          - exists
                          - not exists
                      value:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          decimal:
                            type: string
                        nullable: true
                      phase:
                        type: string
                        enum:
                          - total
                          - resolve
                          - connect
                          - tls
                          - processing
                          - transfer
                      name:
                        type: string
                      path:
                        type: string
                      schema:
                        type: string
                      metric:
                        type: string
                        enum:
                          - errors
                          - consoleErrors
                          - failedRequests
                          - ttfb
                          - fcp
                          - lcp
                          - inp
                          - cls
                warn:
                  description: assertions that only warn
                  type: array
                  items:
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      subject:
                        type: string
                        enum:
                          - status
                          - latency
                          - body
                          - header
                          - json
                          - jsonSchema
                          - size
                          - sha256
                          - cert.daysLeft
                          - tls.version
                          - tls.cipher
                          - tls.keyExchange
                          - dns.answers
                          - dns.count
                          - dns.rcode
                          - loss
                          - warnings
                          - page
                      op:
                        type: string
                        enum:
                          - ==
                          - '!='
                          - <
                          - <=
                          - '>'
                          - '>='
                          - in
                          - not in
                          - contains
                          - not contains
                          - matches
                          - not matches
                          - exists
                          - not exists
                      value:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          decimal:
                            type: string
                        nullable: true
                      phase:
                        type: string
                        enum:
                          - total
                          - resolve
                          - connect
                          - tls
                          - processing
                          - transfer
                      name:
                        type: string
                      path:
                        type: string
                      schema:
                        type: string
                      metric:
                        type: string
                        enum:
                          - errors
                          - consoleErrors
                          - failedRequests
                          - ttfb
                          - fcp
                          - lcp
                          - inp
                          - cls
                values:
                  description: numbers to chart, and texts to watch for changes
                  type: object
                  additionalProperties:
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      from:
                        type: string
                      changes:
                        type: string
                        enum:
                          - warn
                          - ignore
                      above:
                        description: Warn unless the number is above this.
                        type: number
                      below:
                        description: Warn unless the number is below this.
                        type: number
                      unit:
                        description: 'For the chart: bytes, seconds, ms, or any other text.'
                        type: string
                      decimal:
                        description: The decimal mark. The other one groups digits.
                        type: string
                        enum:
                          - .
                          - ','
                      optional:
                        description: It may be absent, and its absence raises no warning.
                        type: boolean
                expected_status:
                  description: short for `status == N`; overrides the status in `defaults`
                  type: integer
                pingMethod:
                  description: '`POST`: a heartbeat refuses pings by GET and HEAD'
                  type: string
                  enum:
                    - any
                    - POST
                mode:
                  description: '`rotate`: regions take turns until one sees a failure; `all`: every region checks'
                  type: string
                  enum:
                    - rotate
                    - all
                regions:
                  description: 'the regions that check it: names, or patterns such as `eu-*`; `!` leaves some out'
                  type: array
                  items:
                    type: string
                quorum:
                  description: 'how many voting groups must agree: `majority`, `all`, `any`, `2`, `2/3`, `60%`'
                  x-kubernetes-preserve-unknown-fields: true
                confirm:
                  description: '`after`: how long it must fail to open an incident; `rounds`: how many checks in that time'
                  type: object
                  properties:
                    rounds:
                      type: integer
                    after:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                recover:
                  description: how many rounds must pass to resolve an incident
                  type: object
                  properties:
                    rounds:
                      type: integer
                partial:
                  description: '`incident` opens an incident when only some regions fail'
                  type: string
                  enum:
                    - show
                    - incident
                alerts:
                  description: see per-monitor alerts
                  type: array
                  items:
                    type: object
                    required:
                      - notify
                    properties:
                      notify:
                        type: string
                      after:
                        description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                        x-kubernetes-preserve-unknown-fields: true
                      remindEvery:
                        description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                        x-kubernetes-preserve-unknown-fields: true
                      onResolve:
                        type: boolean
                dependsOn:
                  description: see dependencies
                  type: array
                  items:
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      monitors:
                        type: array
                        items:
                          type: string
                      groups:
                        type: array
                        items:
                          type: string
                      labels:
                        type: object
                        additionalProperties:
                          type: string
                vendor:
                  description: the monitor of its vendor's status page
                  type: string
                runbook:
                  description: a link or a note for those who are notified
                  type: string
                slo:
                  description: see SLO fields
                  type: object
                  required:
                    - target
                  properties:
                    target:
                      description: 'Per cent, from 50 to 99.9999: 99.9 or "99.9%".'
                      x-kubernetes-preserve-unknown-fields: true
                    window:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    source:
                      description: 'What is counted: checks (default), or users’ requests to the service.'
                      type: string
                      enum:
                        - checks
                        - traffic
                    degraded:
                      type: string
                      enum:
                        - good
                        - bad
                    partial:
                      type: string
                      enum:
                        - good
                        - bad
                    regions:
                      description: 'Time is bad while the monitor is down from any of these regions. Default: by its verdict.'
                      type: array
                      items:
                        type: string
                    latency:
                      type: object
                      required:
                        - threshold
                        - target
                      properties:
                        threshold:
                          description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                          x-kubernetes-preserve-unknown-fields: true
                        target:
                          description: 'Per cent, from 50 to 99.9999: 99.9 or "99.9%".'
                          x-kubernetes-preserve-unknown-fields: true
                  nullable: true
                warnings:
                  description: '`off`, or a setting for each kind of warning'
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    certificate:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    domain:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    dnssec:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    slow:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    intermittent:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    region:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    unconfirmed:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    moved:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    warn:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    blocked:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    rateLimited:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    secret:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    ping:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    loss:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    server:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    setup:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    values:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    address:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                anomalies:
                  description: see anomalies
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    mode:
                      type: string
                      enum:
                        - off
                        - show
                        - alert
                    z:
                      type: number
                    times:
                      type: number
                    rounds:
                      type: integer
                    shape:
                      type: string
                      enum:
                        - off
                        - show
                        - alert
                publicFields:
                  description: names of values that only look like secrets
                  type: array
                  items:
                    type: string
                strict:
                  description: turns stricter judgements on or off
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    wholeBody:
                      description: A body that does not end in time is down, unless it is a stream.
                      type: boolean
                    rateLimit:
                      description: HTTP 429 raises a warning, and is not down.
                      type: boolean
                    botChallenge:
                      description: A bot challenge raises a warning, and is neither up nor down.
                      type: boolean
                    shownPage:
                      description: A browser step that ends on a page with a status from 400 is down.
                      type: boolean
                    visibleContent:
                      description: A white page is down, and `expect` does not see what is transparent or clipped away.
                      type: boolean
                    forwardingPage:
                      description: A last page that forwards within 5 seconds is followed.
                      type: boolean
                    hiddenContent:
                      description: Content off the page, under a blank cover or in a transparent frame is not visible.
                      type: boolean
                    regionalOutage:
                      description: Regions of two voting groups that fail for a minute are routed like an outage.
                      type: boolean
                    refusedReads:
                      description: A Redis or MySQL server that answers, but refuses to read data, is down.
                      type: boolean
                    requestOutcomes:
                      description: An SLO on traffic counts abandoned requests as bad, and leaves out health checks.
                      type: boolean
                    plainHttp2:
                      description: Has no effect, because it is always on.
                      type: boolean
                    redirectLimit:
                      description: Has no effect, because it is always on.
                      type: boolean
                    secretDetection:
                      description: Has no effect, because it is always on.
                      type: boolean
                    lateScripts:
                      description: Has no effect, because it is always on.
                      type: boolean
                    lateHandlers:
                      description: Has no effect, because it is always on.
                      type: boolean
                    hostPort:
                      description: Has no effect, because it is always on.
                      type: boolean
                evidence:
                  description: 'what evidence keeps of an HTTP body: `none`, `hash`, or `excerpt` (512 characters on failure)'
                  type: object
                  properties:
                    captureBody:
                      description: 'What signed results keep of the body: nothing, its SHA-256, or also an excerpt where the check failed.'
                      type: string
                      enum:
                        - none
                        - hash
                        - excerpt
                http:
                  type: object
                  properties:
                    method:
                      type: string
                      enum:
                        - GET
                        - HEAD
                        - POST
                        - PUT
                        - PATCH
                        - DELETE
                        - OPTIONS
                        - PROPFIND
                        - REPORT
                        - SEARCH
                        - QUERY
                    headers:
                      type: object
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          secret:
                            type: string
                          secretRef:
                            type: string
                          secretKeyRef:
                            description: A secret from a Secret.
                            type: object
                            required:
                              - name
                              - key
                            properties:
                              name:
                                description: A Secret in the same namespace.
                                type: string
                              key:
                                description: The key in its data.
                                type: string
                    body:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    auth:
                      type: object
                      properties:
                        basic:
                          type: object
                          required:
                            - username
                            - password
                          properties:
                            username:
                              type: string
                            password:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        digest:
                          type: object
                          required:
                            - username
                            - password
                          properties:
                            username:
                              type: string
                            password:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        bearer:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            secret:
                              type: string
                            secretRef:
                              type: string
                            secretKeyRef:
                              description: A secret from a Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: A Secret in the same namespace.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                        oauth2:
                          type: object
                          required:
                            - tokenUrl
                            - clientId
                            - clientSecret
                          properties:
                            tokenUrl:
                              type: string
                            clientId:
                              type: string
                            clientSecret:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                            scopes:
                              type: array
                              items:
                                type: string
                            parameters:
                              type: object
                              additionalProperties:
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  secret:
                                    type: string
                                  secretRef:
                                    type: string
                                  secretKeyRef:
                                    description: A secret from a Secret.
                                    type: object
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        description: A Secret in the same namespace.
                                        type: string
                                      key:
                                        description: The key in its data.
                                        type: string
                            clientAuth:
                              description: Where the client secret is sent. `auto` tries the header, then the body.
                              type: string
                              enum:
                                - auto
                                - basic
                                - body
                            tls:
                              type: object
                              properties:
                                verify:
                                  type: boolean
                                serverName:
                                  type: string
                                ca:
                                  type: string
                                client:
                                  type: object
                                  required:
                                    - certificate
                                    - key
                                  properties:
                                    certificate:
                                      type: string
                                    key:
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        secret:
                                          type: string
                                        secretRef:
                                          type: string
                                        secretKeyRef:
                                          description: A secret from a Secret.
                                          type: object
                                          required:
                                            - name
                                            - key
                                          properties:
                                            name:
                                              description: A Secret in the same namespace.
                                              type: string
                                            key:
                                              description: The key in its data.
                                              type: string
                                minVersion:
                                  x-kubernetes-preserve-unknown-fields: true
                                maxVersion:
                                  x-kubernetes-preserve-unknown-fields: true
                                legacyRenegotiation:
                                  type: boolean
                                plainHello:
                                  type: boolean
                    version:
                      type: string
                      enum:
                        - '1.1'
                        - '2'
                        - auto
                    followRedirects:
                      type: boolean
                    maxRedirects:
                      type: integer
                    maxBodyBytes:
                      type: integer
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                    traceparent:
                      type: boolean
                    cache:
                      description: '`bypass` gets past caches to the origin, with a new URL for each request.'
                      type: string
                      enum:
                        - allow
                        - bypass
                    query:
                      type: object
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          secret:
                            type: string
                          secretRef:
                            type: string
                          secretKeyRef:
                            description: A secret from a Secret.
                            type: object
                            required:
                              - name
                              - key
                            properties:
                              name:
                                description: A Secret in the same namespace.
                                type: string
                              key:
                                description: The key in its data.
                                type: string
                    proxy:
                      description: http://proxy.example:3128, or { url, username, password }.
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        url:
                          type: string
                        username:
                          type: string
                        password:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            secret:
                              type: string
                            secretRef:
                              type: string
                            secretKeyRef:
                              description: A secret from a Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: A Secret in the same namespace.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                    idempotent:
                      description: 'Sending this POST or PATCH twice is harmless: it may be retried.'
                      type: boolean
                tcp:
                  type: object
                  properties:
                    implicitTls:
                      type: boolean
                    script:
                      type: array
                      items:
                        type: object
                        properties:
                          expect:
                            type: string
                          send:
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              secret:
                                type: string
                              secretRef:
                                type: string
                              secretKeyRef:
                                description: A secret from a Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: A Secret in the same namespace.
                                    type: string
                                  key:
                                    description: The key in its data.
                                    type: string
                          startTls:
                            type: boolean
                            enum:
                              - true
                          sendHex:
                            type: string
                          expectHex:
                            type: string
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                tls:
                  type: object
                  properties:
                    verify:
                      type: boolean
                    serverName:
                      type: string
                    ca:
                      type: string
                    client:
                      type: object
                      required:
                        - certificate
                        - key
                      properties:
                        certificate:
                          type: string
                        key:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            secret:
                              type: string
                            secretRef:
                              type: string
                            secretKeyRef:
                              description: A secret from a Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: A Secret in the same namespace.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                    minVersion:
                      x-kubernetes-preserve-unknown-fields: true
                    maxVersion:
                      x-kubernetes-preserve-unknown-fields: true
                    legacyRenegotiation:
                      type: boolean
                    plainHello:
                      type: boolean
                    alpn:
                      type: array
                      items:
                        type: string
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                dns:
                  type: object
                  properties:
                    server:
                      type: string
                    recordType:
                      type: string
                      enum:
                        - A
                        - AAAA
                        - CNAME
                        - MX
                        - TXT
                        - NS
                        - SOA
                        - SRV
                        - CAA
                        - PTR
                    transport:
                      type: string
                      enum:
                        - auto
                        - udp
                        - tcp
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                icmp:
                  type: object
                  properties:
                    count:
                      type: integer
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                grpc:
                  type: object
                  properties:
                    service:
                      type: string
                    headers:
                      type: object
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          secret:
                            type: string
                          secretRef:
                            type: string
                          secretKeyRef:
                            description: A secret from a Secret.
                            type: object
                            required:
                              - name
                              - key
                            properties:
                              name:
                                description: A Secret in the same namespace.
                                type: string
                              key:
                                description: The key in its data.
                                type: string
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    tls:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                websocket:
                  type: object
                  properties:
                    headers:
                      type: object
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          secret:
                            type: string
                          secretRef:
                            type: string
                          secretKeyRef:
                            description: A secret from a Secret.
                            type: object
                            required:
                              - name
                              - key
                            properties:
                              name:
                                description: A Secret in the same namespace.
                                type: string
                              key:
                                description: The key in its data.
                                type: string
                    subprotocols:
                      type: array
                      items:
                        type: string
                    send:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    expect:
                      type: string
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                smtp:
                  type: object
                  properties:
                    security:
                      type: string
                      enum:
                        - none
                        - starttls
                        - implicit
                    ehloName:
                      type: string
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                udp:
                  type: object
                  properties:
                    send:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    sendHex:
                      type: string
                    expect:
                      type: string
                    expectHex:
                      type: string
                    reply:
                      description: '`optional` is for services that never reply: only a closed port is down.'
                      type: string
                      enum:
                        - required
                        - optional
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                dnssec:
                  type: object
                  properties:
                    server:
                      type: string
                    recordType:
                      type: string
                      enum:
                        - A
                        - AAAA
                        - CNAME
                        - MX
                        - TXT
                        - NS
                        - SOA
                        - SRV
                        - CAA
                        - PTR
                    transport:
                      type: string
                      enum:
                        - auto
                        - udp
                        - tcp
                    ipFamily:
                      type: string
                      enum:
                        - any
                        - ipv4
                        - ipv6
                    trustAnchors:
                      description: DS records of one zone to trust instead of the root zone's keys.
                      type: array
                      items:
                        type: string
                plugin:
                  description: Name of a plugin, as the operators of the agents have listed it.
                  type: string
                arguments:
                  description: Plugin arguments, by the names that agent operators allow.
                  type: object
                  additionalProperties:
                    x-kubernetes-preserve-unknown-fields: true
                    properties:
                      secret:
                        type: string
                      secretRef:
                        type: string
                      secretKeyRef:
                        description: A secret from a Secret.
                        type: object
                        required:
                          - name
                          - key
                        properties:
                          name:
                            description: A Secret in the same namespace.
                            type: string
                          key:
                            description: The key in its data.
                            type: string
                heartbeat:
                  type: object
                  properties:
                    period:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    cron:
                      description: 'Five fields: minute, hour, day of the month, month, day of the week.'
                      type: string
                    timezone:
                      description: An IANA time zone; daylight saving time is observed.
                      type: string
                    grace:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    maxRuntime:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                steps:
                  type: array
                  items:
                    type: object
                    properties:
                      name:
                        type: string
                      always:
                        description: Run even after a failure, to clean up. Never affects the verdict.
                        type: boolean
                      timeout:
                        description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                        x-kubernetes-preserve-unknown-fields: true
                      repeatEvery:
                        description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                        x-kubernetes-preserve-unknown-fields: true
                      generate:
                        description: 'Values that are new in each run, by name: `day: { type: time, offset: 7d }`.'
                        type: object
                        additionalProperties:
                          type: object
                          required:
                            - type
                          properties:
                            type:
                              type: string
                              enum:
                                - uuid
                                - text
                                - integer
                                - time
                                - totp
                            length:
                              type: integer
                            min:
                              type: integer
                            max:
                              type: integer
                            offset:
                              type: string
                            format:
                              type: string
                              enum:
                                - iso
                                - date
                                - unix
                                - unixMs
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                            digits:
                              type: integer
                            algorithm:
                              type: string
                              enum:
                                - sha1
                                - sha256
                                - sha512
                            periodSeconds:
                              type: integer
                      request:
                        type: object
                        properties:
                          url:
                            type: string
                          submit:
                            description: 'Instead of `url`: the CSS selector of a form on the previous page.'
                            type: string
                          method:
                            type: string
                            enum:
                              - GET
                              - HEAD
                              - POST
                              - PUT
                              - PATCH
                              - DELETE
                              - OPTIONS
                              - PROPFIND
                              - REPORT
                              - SEARCH
                              - QUERY
                          headers:
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                          body:
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              secret:
                                type: string
                              secretRef:
                                type: string
                              secretKeyRef:
                                description: A secret from a Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: A Secret in the same namespace.
                                    type: string
                                  key:
                                    description: The key in its data.
                                    type: string
                          auth:
                            type: object
                            properties:
                              basic:
                                type: object
                                required:
                                  - username
                                  - password
                                properties:
                                  username:
                                    type: string
                                  password:
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      secret:
                                        type: string
                                      secretRef:
                                        type: string
                                      secretKeyRef:
                                        description: A secret from a Secret.
                                        type: object
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            description: A Secret in the same namespace.
                                            type: string
                                          key:
                                            description: The key in its data.
                                            type: string
                              digest:
                                type: object
                                required:
                                  - username
                                  - password
                                properties:
                                  username:
                                    type: string
                                  password:
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      secret:
                                        type: string
                                      secretRef:
                                        type: string
                                      secretKeyRef:
                                        description: A secret from a Secret.
                                        type: object
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            description: A Secret in the same namespace.
                                            type: string
                                          key:
                                            description: The key in its data.
                                            type: string
                              bearer:
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  secret:
                                    type: string
                                  secretRef:
                                    type: string
                                  secretKeyRef:
                                    description: A secret from a Secret.
                                    type: object
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        description: A Secret in the same namespace.
                                        type: string
                                      key:
                                        description: The key in its data.
                                        type: string
                              oauth2:
                                type: object
                                required:
                                  - tokenUrl
                                  - clientId
                                  - clientSecret
                                properties:
                                  tokenUrl:
                                    type: string
                                  clientId:
                                    type: string
                                  clientSecret:
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      secret:
                                        type: string
                                      secretRef:
                                        type: string
                                      secretKeyRef:
                                        description: A secret from a Secret.
                                        type: object
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            description: A Secret in the same namespace.
                                            type: string
                                          key:
                                            description: The key in its data.
                                            type: string
                                  scopes:
                                    type: array
                                    items:
                                      type: string
                                  parameters:
                                    type: object
                                    additionalProperties:
                                      x-kubernetes-preserve-unknown-fields: true
                                      properties:
                                        secret:
                                          type: string
                                        secretRef:
                                          type: string
                                        secretKeyRef:
                                          description: A secret from a Secret.
                                          type: object
                                          required:
                                            - name
                                            - key
                                          properties:
                                            name:
                                              description: A Secret in the same namespace.
                                              type: string
                                            key:
                                              description: The key in its data.
                                              type: string
                                  clientAuth:
                                    description: Where the client secret is sent. `auto` tries the header, then the body.
                                    type: string
                                    enum:
                                      - auto
                                      - basic
                                      - body
                                  tls:
                                    type: object
                                    properties:
                                      verify:
                                        type: boolean
                                      serverName:
                                        type: string
                                      ca:
                                        type: string
                                      client:
                                        type: object
                                        required:
                                          - certificate
                                          - key
                                        properties:
                                          certificate:
                                            type: string
                                          key:
                                            x-kubernetes-preserve-unknown-fields: true
                                            properties:
                                              secret:
                                                type: string
                                              secretRef:
                                                type: string
                                              secretKeyRef:
                                                description: A secret from a Secret.
                                                type: object
                                                required:
                                                  - name
                                                  - key
                                                properties:
                                                  name:
                                                    description: A Secret in the same namespace.
                                                    type: string
                                                  key:
                                                    description: The key in its data.
                                                    type: string
                                      minVersion:
                                        x-kubernetes-preserve-unknown-fields: true
                                      maxVersion:
                                        x-kubernetes-preserve-unknown-fields: true
                                      legacyRenegotiation:
                                        type: boolean
                                      plainHello:
                                        type: boolean
                          version:
                            type: string
                            enum:
                              - '1.1'
                              - '2'
                              - auto
                          followRedirects:
                            type: boolean
                          maxRedirects:
                            type: integer
                          maxBodyBytes:
                            type: integer
                          ipFamily:
                            type: string
                            enum:
                              - any
                              - ipv4
                              - ipv6
                          tls:
                            type: object
                            properties:
                              verify:
                                type: boolean
                              serverName:
                                type: string
                              ca:
                                type: string
                              client:
                                type: object
                                required:
                                  - certificate
                                  - key
                                properties:
                                  certificate:
                                    type: string
                                  key:
                                    x-kubernetes-preserve-unknown-fields: true
                                    properties:
                                      secret:
                                        type: string
                                      secretRef:
                                        type: string
                                      secretKeyRef:
                                        description: A secret from a Secret.
                                        type: object
                                        required:
                                          - name
                                          - key
                                        properties:
                                          name:
                                            description: A Secret in the same namespace.
                                            type: string
                                          key:
                                            description: The key in its data.
                                            type: string
                              minVersion:
                                x-kubernetes-preserve-unknown-fields: true
                              maxVersion:
                                x-kubernetes-preserve-unknown-fields: true
                              legacyRenegotiation:
                                type: boolean
                              plainHello:
                                type: boolean
                          traceparent:
                            type: boolean
                          cache:
                            description: '`bypass` gets past caches to the origin, with a new URL for each request.'
                            type: string
                            enum:
                              - allow
                              - bypass
                          query:
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                          proxy:
                            description: http://proxy.example:3128, or { url, username, password }.
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              url:
                                type: string
                              username:
                                type: string
                              password:
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  secret:
                                    type: string
                                  secretRef:
                                    type: string
                                  secretKeyRef:
                                    description: A secret from a Secret.
                                    type: object
                                    required:
                                      - name
                                      - key
                                    properties:
                                      name:
                                        description: A Secret in the same namespace.
                                        type: string
                                      key:
                                        description: The key in its data.
                                        type: string
                          idempotent:
                            description: 'Sending this POST or PATCH twice is harmless: it may be retried.'
                            type: boolean
                          json:
                            description: 'A JSON body. Any string may be `{ secret: VALUE }`.'
                            x-kubernetes-preserve-unknown-fields: true
                          form:
                            description: Fields, sent as an HTML form sends them.
                            type: object
                            additionalProperties:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                      assertions:
                        type: array
                        items:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            subject:
                              type: string
                              enum:
                                - status
                                - latency
                                - body
                                - header
                                - json
                                - jsonSchema
                                - size
                                - sha256
                                - cert.daysLeft
                                - tls.version
                                - tls.cipher
                                - tls.keyExchange
                                - dns.answers
                                - dns.count
                                - dns.rcode
                                - loss
                                - warnings
                                - page
                            op:
                              type: string
                              enum:
                                - ==
                                - '!='
                                - <
                                - <=
                                - '>'
                                - '>='
                                - in
                                - not in
                                - contains
                                - not contains
                                - matches
                                - not matches
                                - exists
                                - not exists
                            value:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                decimal:
                                  type: string
                              nullable: true
                            phase:
                              type: string
                              enum:
                                - total
                                - resolve
                                - connect
                                - tls
                                - processing
                                - transfer
                            name:
                              type: string
                            path:
                              type: string
                            schema:
                              type: string
                            metric:
                              type: string
                              enum:
                                - errors
                                - consoleErrors
                                - failedRequests
                                - ttfb
                                - fcp
                                - lcp
                                - inp
                                - cls
                      save:
                        description: 'Values for later steps, by name: `token: json($.access_token)`.'
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            from:
                              type: string
                              enum:
                                - json
                                - header
                                - cookie
                                - css
                                - body
                            path:
                              type: string
                            matches:
                              type: string
                            convert:
                              type: array
                              items:
                                type: string
                                enum:
                                  - urlDecode
                                  - urlEncode
                                  - htmlDecode
                                  - htmlEncode
                                  - base64Decode
                                  - base64Encode
                            name:
                              type: string
                            selector:
                              type: string
                            attribute:
                              type: string
                      wait:
                        description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                        x-kubernetes-preserve-unknown-fields: true
                      optional:
                        description: Skip the step if its element does not appear.
                        type: boolean
                      popup:
                        description: Take the step in the newest pop-up or tab.
                        type: boolean
                      open:
                        type: string
                      click:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                      doubleClick:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                      hover:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                      check:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                      uncheck:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                      select:
                        type: object
                        required:
                          - option
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                          option:
                            type: string
                      press:
                        type: object
                        required:
                          - key
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                          key:
                            type: string
                      expect:
                        type: object
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                          visible:
                            description: '`false`: no such element is shown.'
                            type: boolean
                          url:
                            description: 'Instead of an element: text that the page’s URL contains.'
                            type: string
                          title:
                            description: 'Instead of an element: text that the page’s title contains.'
                            type: string
                      query:
                        type: object
                        additionalProperties:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            secret:
                              type: string
                            secretRef:
                              type: string
                            secretKeyRef:
                              description: A secret from a Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: A Secret in the same namespace.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                      fill:
                        type: object
                        required:
                          - with
                        properties:
                          role:
                            description: An ARIA role, such as button, link or heading.
                            type: string
                          name:
                            description: 'With `role`: the accessible name.'
                            type: string
                          label:
                            description: The label of a form field.
                            type: string
                          placeholder:
                            description: The placeholder of a form field.
                            type: string
                          text:
                            description: Text in the element. It can also narrow down the other ways.
                            type: string
                          testId:
                            description: The value of `data-testid`.
                            type: string
                          css:
                            description: A CSS selector.
                            type: string
                          xpath:
                            description: An XPath expression.
                            type: string
                          exact:
                            description: Match the whole text, with its case.
                            type: boolean
                          nth:
                            description: Which visible match, from 1.
                            type: integer
                          frame:
                            description: The CSS selector of the iframe that holds the element.
                            type: string
                          with:
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              secret:
                                type: string
                              secretRef:
                                type: string
                              secretKeyRef:
                                description: A secret from a Secret.
                                type: object
                                required:
                                  - name
                                  - key
                                properties:
                                  name:
                                    description: A Secret in the same namespace.
                                    type: string
                                  key:
                                    description: The key in its data.
                                    type: string
                browser:
                  type: object
                  properties:
                    stepTimeout:
                      description: A number and a unit (500ms, 30s, 1m30s); a bare number is seconds.
                      x-kubernetes-preserve-unknown-fields: true
                    viewport:
                      type: object
                      required:
                        - width
                        - height
                      properties:
                        width:
                          type: integer
                        height:
                          type: integer
                    query:
                      type: object
                      additionalProperties:
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          secret:
                            type: string
                          secretRef:
                            type: string
                          secretKeyRef:
                            description: A secret from a Secret.
                            type: object
                            required:
                              - name
                              - key
                            properties:
                              name:
                                description: A Secret in the same namespace.
                                type: string
                              key:
                                description: The key in its data.
                                type: string
                    auth:
                      type: object
                      required:
                        - username
                        - password
                      properties:
                        username:
                          type: string
                        password:
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            secret:
                              type: string
                            secretRef:
                              type: string
                            secretKeyRef:
                              description: A secret from a Secret.
                              type: object
                              required:
                                - name
                                - key
                              properties:
                                name:
                                  description: A Secret in the same namespace.
                                  type: string
                                key:
                                  description: The key in its data.
                                  type: string
                    verifyTls:
                      type: boolean
                    screenshot:
                      description: 'Who sees the screenshot of a failure: your team, or also the readers of shared evidence.'
                      type: string
                      enum:
                        - private
                        - public
                        - off
                    mask:
                      description: CSS selectors of further elements to cover in screenshots.
                      type: array
                      items:
                        type: string
                    device:
                      type: string
                      enum:
                        - desktop
                        - phone
                    block:
                      description: Third parties that the page must do without.
                      type: array
                      items:
                        type: string
                components:
                  description: 'Services, components or groups, as the status page names them; `Europe / API` for one in a group. Default: the overall status of the page.'
                  type: array
                  items:
                    type: string
                vendorRegions:
                  description: 'The regions of AWS, Google Cloud, Azure or Heroku that count. Default: all.'
                  type: array
                  items:
                    type: string
                postgres:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    query:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                mysql:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    query:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                redis:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    key:
                      description: A key that must exist. Assertions see its value.
                      type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                mongodb:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    command:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                mqtt:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    topic:
                      description: A retained or new message must arrive on it within the timeout.
                      type: string
                    retained:
                      description: '`false` ignores retained messages, so a new one must arrive.'
                      type: boolean
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                amqp:
                  type: object
                  properties:
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    queue:
                      description: A queue that must exist. Assertions see its length.
                      type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                snmp:
                  type: object
                  properties:
                    oid:
                      description: 'The object to read, in numbers. Default: the uptime, 1.3.6.1.2.1.1.3.0.'
                      type: string
                    version:
                      x-kubernetes-preserve-unknown-fields: true
                    community:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    username:
                      description: Instead of the user in `url`.
                      type: string
                    password:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    authProtocol:
                      type: string
                      enum:
                        - md5
                        - sha
                        - sha224
                        - sha256
                        - sha384
                        - sha512
                    privacyPassword:
                      x-kubernetes-preserve-unknown-fields: true
                      properties:
                        secret:
                          type: string
                        secretRef:
                          type: string
                        secretKeyRef:
                          description: A secret from a Secret.
                          type: object
                          required:
                            - name
                            - key
                          properties:
                            name:
                              description: A Secret in the same namespace.
                              type: string
                            key:
                              description: The key in its data.
                              type: string
                    privacyProtocol:
                      type: string
                      enum:
                        - aes
                        - aes256b
                        - aes256r
                ntp:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                docker:
                  type: object
                  properties:
                    socket:
                      description: 'One of the agent’s TM_CONTAINER_SOCKETS. Default: the first.'
                      type: string
                    tls:
                      type: object
                      properties:
                        verify:
                          type: boolean
                        serverName:
                          type: string
                        ca:
                          type: string
                        client:
                          type: object
                          required:
                            - certificate
                            - key
                          properties:
                            certificate:
                              type: string
                            key:
                              x-kubernetes-preserve-unknown-fields: true
                              properties:
                                secret:
                                  type: string
                                secretRef:
                                  type: string
                                secretKeyRef:
                                  description: A secret from a Secret.
                                  type: object
                                  required:
                                    - name
                                    - key
                                  properties:
                                    name:
                                      description: A Secret in the same namespace.
                                      type: string
                                    key:
                                      description: The key in its data.
                                      type: string
                        minVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        maxVersion:
                          x-kubernetes-preserve-unknown-fields: true
                        legacyRenegotiation:
                          type: boolean
                        plainHello:
                          type: boolean
                members:
                  description: The ids of the monitors that a composite combines, or a selector.
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    monitors:
                      type: array
                      items:
                        type: string
                    groups:
                      type: array
                      items:
                        type: string
                    labels:
                      type: object
                      additionalProperties:
                        type: string
                downWhen:
                  description: 'How many members must be down: `all` (the default), `any`, a number, or a percentage such as `50%`.'
                  x-kubernetes-preserve-unknown-fields: true
            status:
              type: object
              properties:
                id: { type: string, description: The monitor's id on the server. }
                verdict:
                  type: string
                  description: One of up, degraded, partial, down, unknown, pending and paused.
                incident: { type: string, description: The id of the open incident. }
                conditions:
                  type: array
                  items:
                    type: object
                    required: [ type, status ]
                    properties:
                      type: { type: string }
                      status: { type: string }
                      reason: { type: string }
                      message: { type: string }
                      observedGeneration: { type: integer }
                      lastTransitionTime: { type: string, format: date-time }
