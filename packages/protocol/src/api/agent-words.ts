/** An agent's diagnostics, as the command line and the console word them. */
import { cleanText } from '../parsing/text.ts';
import type { AgentDiagnostics, AgentWarning, SelfTestResult } from '../messages/diagnostics.ts';

export const NO_DIAGNOSTICS =
  'It has not reported its self-tests and warnings. Agents do so while they are online.';

const TESTS = new Map([
  ['uplink', 'Uplink'],
  ['resolver', 'Resolver'],
  ['ipv4', 'IPv4'],
  ['ipv6', 'IPv6'],
]);
const STATES = { ok: 'passed', failed: 'failed', untested: 'not tested' };

export function describeSelfTest({ test, state, detail }: SelfTestResult): {
  name: string;
  text: string;
} {
  return {
    name: TESTS.get(test) ?? test,
    text: STATES[state] + (detail && `: ${cleanText(detail)}`),
  };
}

export const describeAgentWarning = ({ text, count }: AgentWarning): string =>
  cleanText(count === 1 ? text : `${text} (${count} times)`);

export function describeAutoUpgrade({ installation }: AgentDiagnostics): string {
  if (installation === undefined)
    return 'not available: it comes with its image, package or server';
  const { autoUpgrade, rolledBackFrom, failure } = installation;
  return [
    autoUpgrade ? 'on' : 'off',
    ...(rolledBackFrom === undefined ? [] : [`rolled back from ${cleanText(rolledBackFrom)}`]),
    ...(failure === undefined ? [] : [`the last upgrade failed: ${cleanText(failure.text)}`]),
  ].join('; ');
}
