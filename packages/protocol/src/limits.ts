/**
 * The fixed limits of outside input. The code that enforces a limit reads it here, and `npm run docs`
 * writes the table of docs/limits.md from it. The limits of evidence belong to its format.
 */
import { TrustMonitorError } from './errors.ts';

const KIB = 1_024;
const MIB = 1_024 * KIB;

const TABLE = {
  nesting: { value: 256, of: 'levels of nesting in JSON or YAML' },
  'json-values': { value: 5_000_000, of: 'values in a JSON file' },
  // Node.js enforces it.
  'request-head-bytes': { value: 16 * KIB, of: 'bytes in the address and headers of a request' },

  // Files that the command line, the console or an agent reads.
  'file-bytes': { value: 4 * MIB, of: 'bytes in a monitors file, or in a file of settings' },
  'named-file-bytes': {
    value: 64 * KIB,
    of: 'bytes in a file that a monitors file names',
  },
  'logo-bytes': { value: 64 * KIB, of: "bytes in a status page's logo" },
  'style-bytes': { value: 64 * KIB, of: "bytes in a status page's own CSS" },
  'yaml-characters': { value: 12_000_000, of: 'characters in a YAML file' },
  'yaml-tokens': { value: 3_000_000, of: 'words, signs and spaces in a YAML file' },
  'text-characters': { value: 1_000_000, of: 'characters in a YAML value or in a line of a list' },
  'alias-characters': { value: 16_000_000, of: 'characters that aliases add to a YAML file' },
  'import-bytes': { value: 64 * MIB, of: 'bytes in a file to import' },
  'import-rows': { value: 1_048_576, of: 'rows in a list to import, empty ones included' },
  'import-cells': { value: 20_000_000, of: 'cells in a list to import' },
  'import-monitors': { value: 100_000, of: 'monitors in one import' },
  'variable-characters': {
    value: 4_000_000,
    of: 'characters that the variables of imported requests expand to',
  },
  'sample-steps': { value: 20_000, of: 'steps to make one sample from an OpenAPI schema' },
  'import-pages': { value: 2_000, of: "pages of one list in another tool's API" },
  'import-page-bytes': { value: 16 * MIB, of: "bytes in a page of another tool's API" },
  'workbook-bytes': { value: 32_000_000, of: 'bytes in an unpacked workbook' },
  'script-characters': { value: 100_000, of: 'characters in an imported Playwright script' },
  'discovery-characters': { value: 64 * KIB, of: 'characters in a discovered label or annotation' },

  // Monitors and heartbeats.
  labels: { value: 500, of: 'labels of a monitor, a source or a channel, or in a selector' },
  'map-entries': { value: 1_000, of: 'headers, parameters, fields or arguments in one map' },
  'check-bytes': { value: 512 * KIB, of: "bytes in a monitor's check, with its secrets" },
  'schema-nesting': { value: 32, of: 'levels of nesting in a JSON Schema' },
  'heartbeat-kept-bytes': { value: 64 * KIB, of: "bytes read from the end of a heartbeat's body" },

  // What a target sends to a probe.
  'header-bytes': { value: 256 * KIB, of: "bytes in a response's headers" },
  'header-lines': { value: 4_096, of: 'headers in an HTTP/2 response' },
  'interim-responses': { value: 64, of: 'interim (1xx) responses to an HTTP/2 request' },
  'chunk-line-bytes': { value: 16 * KIB, of: 'bytes in the line that announces a chunk' },
  'content-encodings': { value: 5, of: 'nested encodings of a response' },
  'saved-characters': { value: 64 * KIB, of: 'characters in a value that a step saves' },
  'token-response-bytes': { value: 256 * KIB, of: "bytes in an OAuth server's response" },
  'websocket-bytes': { value: MIB, of: 'bytes in a WebSocket message' },
  'websocket-messages': { value: 10_000, of: 'WebSocket messages before the expected one' },
  'tcp-bytes': { value: 64 * KIB, of: 'bytes that a TCP conversation receives' },
  'service-bytes': { value: MIB, of: 'bytes in the response of a database or a broker' },
  'grpc-bytes': { value: 4 * KIB, of: 'bytes in a gRPC health response' },
  'vendor-feed-bytes': { value: 8 * MIB, of: "bytes in a vendor's status feed" },
  'crl-bytes': { value: 16_000_000, of: 'bytes in a certificate revocation list' },
  'browser-bytes': { value: 64 * MIB, of: 'bytes that a browser check transfers' },
  'browser-connections': { value: 1_000, of: 'connections that a browser check opens' },

  // What an agent reads about real traffic.
  'log-line-bytes': { value: 256 * KIB, of: 'bytes in a line of an access log' },
  'metrics-samples': { value: 1_000_000, of: "samples in a proxy's metrics text" },
  'metrics-line-characters': { value: 1_000_000, of: 'characters in a line of metrics text' },
  'metrics-bytes': { value: 32 * MIB, of: "bytes in a proxy's metrics" },
};

export type InputLimit = keyof typeof TABLE;

/** `of` says what a limit counts, in words that follow its number. */
export const INPUT_LIMITS: Readonly<
  Record<InputLimit, { readonly value: number; readonly of: string }>
> = TABLE;

/** Such as "more than 4,194,304 bytes in a monitors file (limit file-bytes)". */
export function describeExcess(name: InputLimit): string {
  const { value, of } = INPUT_LIMITS[name];
  return `more than ${value.toLocaleString('en')} ${of} (limit ${name})`;
}

/** The error `input.too_large`. `where` is a file, or a place in it, and `hint` says what to do. */
export const inputTooLarge = (name: InputLimit, where: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('input.too_large', `${where}: ${describeExcess(name)}`, { where, hint });
