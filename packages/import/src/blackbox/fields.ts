/** The fields that are not read: blackbox_exporter's CONFIGURATION.md, Prometheus's jobs, and `Probe`. */
import type { Guide } from '../read-fields.ts';

const PROBERS = ['http', 'tcp', 'dns', 'icmp', 'grpc', 'unix', 'websocket'];

export const moduleGuide = (prober: string): Guide => ({
  defaults: {
    'http.enable_http2': true,
    'dns.query_class': 'IN',
    'websocket.http_config.enable_http2': true,
    'websocket.http_config.follow_redirects': true,
  },
  off: `http.fail_if_ssl http.enable_http3 http.body_size_limit http.proxy_from_environment
    http.skip_resolve_phase_with_proxy http.no_follow_redirects icmp.dont_fragment
    *.tls_config.insecure_skip_verify http.oauth2.proxy_from_environment`,
  harmless: {
    'the exporter ignores it for this prober': PROBERS.filter((one) => one !== prober).join(' '),
    'both families are tried, which is noted once': '*.preferred_ip_protocol',
    'bodies are decompressed as their headers say': 'http.compression',
    'becomes a variable': `http.basic_auth.password* http.authorization.credentials*
      http.bearer_token *.tls_config.key http.oauth2.client_secret* http.oauth2.tls_config.key`,
    'labels a metric': 'tcp.query_response.labels',
  },
  instead: {
    'write the content of the file at `tls`': '*.tls_config.*_file',
    'write its content as `http.body`': 'http.body_file',
    'write an assertion about json($.path)': 'http.fail_if_body_json_*',
    'write an assertion about size': 'http.body_size_limit',
    'only the answer section is checked': 'dns.validate_authority_rrs dns.validate_additional_rrs',
    'run an agent on that address': '*.source_ip_address',
  },
});

const TO_THE_EXPORTER = 'says how Prometheus reaches the exporter and stores its metrics';

export const JOB: Guide = {
  harmless: {
    'is noted as a missing input': '*_sd_configs',
    [TO_THE_EXPORTER]: `metrics_path scheme basic_auth authorization oauth2 bearer_token* tls_config
      proxy_* no_proxy follow_redirects enable_* honor_* track_timestamps_staleness *_limit
      *scrape_protocol* *histogram* http_headers`,
  },
  instead: { 'write `labels`': 'metric_relabel_configs' },
};

export const PROBE: Guide = {
  harmless: {
    'identifies the resource': 'apiVersion kind metadata status',
    [TO_THE_EXPORTER]: `spec.prober spec.tlsConfig spec.bearerTokenSecret spec.basicAuth spec.oauth2
      spec.authorization spec.*Limit spec.*Protocol* spec.scrapeClass spec.*istogram*
      spec.keepDroppedTargets spec.followRedirects spec.enableHttp2`,
  },
  instead: { 'write `labels`': 'spec.metricRelabelings' },
};

export const CHART_TARGET: Guide = {
  harmless: { 'identifies the resource': 'labels' },
  instead: { 'write `labels`': 'additional*Relabel*' },
};
