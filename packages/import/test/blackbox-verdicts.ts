/**
 * blackbox_exporter's `probe_success` for these responses, one digit each, recorded from release 0.23
 * against the same targets.
 */
import type { Answer } from './answers.ts';

export const BLACKBOX_ANSWERS: readonly Answer[] = [
  [200, 'all systems UP\nno errors', { 'x-state': 'up' }],
  [200, '{"error":"disk"}', { 'x-state': 'failing' }],
  [204, ''],
  [302, '', { location: '/0' }],
  [404, 'not found: UP'],
  [503, 'error'],
];

type Verdicts = readonly (readonly [
  settings: Readonly<Record<string, unknown>>,
  success: string,
])[];

export const HTTP_VERDICTS: Verdicts = [
  [{}, '111100'],
  [{ valid_status_codes: [200, 404] }, '110110'],
  [{ valid_status_codes: [302], follow_redirects: false }, '000100'],
  [{ follow_redirects: false }, '111000'],
  [{ method: 'HEAD' }, '111100'],
  [{ fail_if_body_matches_regexp: ['error'] }, '001000'],
  [{ fail_if_body_matches_regexp: ['^error', 'disk'] }, '101100'],
  [{ fail_if_body_matches_regexp: ['(?i)ERROR'] }, '001000'],
  [{ fail_if_body_not_matches_regexp: ['UP'] }, '100100'],
  [{ fail_if_body_not_matches_regexp: ['UP$'] }, '000000'],
  [{ fail_if_body_not_matches_regexp: ['(?m)UP$', 'errors'] }, '100100'],
  [{ fail_if_header_matches: [{ header: 'X-State', regexp: 'fail' }] }, '100100'],
  [
    { fail_if_header_matches: [{ header: 'X-State', regexp: 'fail', allow_missing: true }] },
    '101100',
  ],
  [{ fail_if_header_not_matches: [{ header: 'X-State', regexp: '^up$' }] }, '100100'],
  [{ fail_if_not_ssl: true }, '000000'],
];

/** For the servers of sockets.ts: mail, SSH, and one that answers PONG. */
export const TCP_VERDICTS: Verdicts = [
  [{}, '111'],
  [{ query_response: [{ expect: '^220 ' }] }, '100'],
  [{ query_response: [{ expect: 'ready$' }] }, '100'],
  [{ query_response: [{ expect: '^SSH-2.0-' }] }, '010'],
  [{ query_response: [{ expect: '^220' }, { send: 'EHLO x' }, { expect: '^250 ok$' }] }, '100'],
  [{ query_response: [{ expect: '^220', send: 'HELP' }, { expect: '^250' }] }, '000'],
  [{ query_response: [{ send: 'PING' }, { expect: '^PONG \\d$' }] }, '001'],
];

/** For the names of sockets.ts. */
export const DNS_VERDICTS: Verdicts = [
  [{ query_name: 'one.example', query_type: 'A' }, '1'],
  [{ query_name: 'none.example', query_type: 'A' }, '1'],
  [{ query_name: 'gone.example', query_type: 'A' }, '0'],
  [{ query_name: 'gone.example', query_type: 'A', valid_rcodes: ['NXDOMAIN'] }, '1'],
  [{ query_name: 'one.example', query_type: 'A', valid_rcodes: ['NXDOMAIN'] }, '0'],
  [
    {
      query_name: 'one.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_matches_regexp: ['.*192.0.2.1'] },
    },
    '0',
  ],
  [
    {
      query_name: 'one.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_none_matches_regexp: ['192.0.2.1$'] },
    },
    '1',
  ],
  [
    {
      query_name: 'other.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_matches_regexp: ['.*192.0.2.1'] },
    },
    '1',
  ],
  [
    {
      query_name: 'other.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_none_matches_regexp: ['192.0.2.1$'] },
    },
    '0',
  ],
  [
    {
      query_name: 'none.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_matches_regexp: ['.*192.0.2.1'] },
    },
    '1',
  ],
  [
    {
      query_name: 'none.example',
      query_type: 'A',
      validate_answer_rrs: { fail_if_none_matches_regexp: ['192.0.2.1$'] },
    },
    '0',
  ],
  [
    {
      query_name: 'mail.example',
      query_type: 'MX',
      validate_answer_rrs: { fail_if_none_matches_regexp: ['mx.example.'] },
    },
    '1',
  ],
];
