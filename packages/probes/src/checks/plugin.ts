/** `plugin`: a program that the agent's operator has listed, by the Monitoring Plugins protocol. */
import { formatDuration, type Measurement, type PluginCheck } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, isReadFailure, MAX_DETAIL, ProbeFailure } from '../failure.ts';
import { resolveTarget } from '../net/resolve.ts';
import { commandFor, type FindHost } from '../plugins/command.ts';
import { readOutput, type PluginOutput } from '../plugins/output.ts';
import { runProgram, type Ended } from '../plugins/run-program.ts';
import type { Plugin } from '../plugins/catalogue.ts';
import type { PluginHost } from '../plugins/host.ts';
import type { Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { quoteSafely, withoutSecrets } from '../secrets.ts';

/** The program's timeout is this much shorter, so that it can report before it is killed. */
const REPORT_MARGIN_MS = 1_000;

export const probePlugin: Probe<PluginCheck> = async (check, context) => {
  let measurements: readonly Measurement[] = [];
  const steps = async (run: Run): Promise<void> => {
    const found = requirePlugin(run, check);
    const ended = await execute(run, check, found);
    const output = readOutput(ended.stdout);
    measurements = output.measurements.map((one) => ({
      ...one,
      name: withoutSecrets(one.name, run.sensitive).slice(0, 100),
    }));
    recordOutput(run, output);
    judgeStatus(run, found.plugin, ended, output);
  };
  const seen = await attempt(check, context, steps);
  return measurements.length === 0 ? seen : { ...seen, measurements };
};

interface Found {
  readonly host: PluginHost;
  readonly plugin: Plugin;
}

function requirePlugin({ context }: Run, { plugin: { name } }: PluginCheck): Found {
  const host = context.pluginHost;
  const plugin = host?.plugins.get(name);
  if (host !== undefined && plugin !== undefined) return { host, plugin };
  throw new ProbeFailure(
    'unsupported',
    `this agent has no plugin ${name}: its operator lists plugins in TM_PLUGINS_FILE`,
  );
}

async function execute(run: Run, check: PluginCheck, { host, plugin }: Found): Promise<Ended> {
  const findHost: FindHost = async (name, { pass = 'address' }) => {
    const { known } = await resolveTarget(run, name, 'any');
    const [address = name] = known;
    run.tries(address);
    return pass === 'address' ? address : name;
  };
  const command = await commandFor(plugin, check.plugin.arguments, run.secrets, findHost);
  const startedAt = performance.now();
  const withinMs = plugin.timeoutMs < check.timeoutMs ? plugin.timeoutMs : null;
  // Use the full timeout even in a late job, or the program would blame the target for our delay.
  const dueMs = Math.min(plugin.timeoutMs, check.timeoutMs - run.elapsedUs() / 1_000);
  const running = run.step<Ended>('exchange', (done, fail) => {
    const controller = new AbortController();
    run.onClose(() => controller.abort());
    const args = [...timeoutArgument(plugin, dueMs), ...command.args];
    const limits = { withinMs, host, signal: controller.signal };
    runProgram(plugin, { ...command, args }, limits).then(done, fail);
  });
  const ended = await running.catch((error: unknown) => {
    // Many programs wait for a frozen target without end, so their silence is the target's.
    if (!isReadFailure(error)) throw error;
    const detail = `${plugin.name} had no answer within ${formatDuration(check.timeoutMs)}`;
    throw new ProbeFailure('read_timeout', detail);
  });
  run.mark('processingUs', startedAt);
  return ended;
}

function timeoutArgument({ timeoutOption }: Plugin, withinMs: number): string[] {
  if (timeoutOption === null) return [];
  const seconds = String(Math.max(1, Math.floor((withinMs - REPORT_MARGIN_MS) / 1_000)));
  return timeoutOption.startsWith('--')
    ? [`${timeoutOption}=${seconds}`]
    : [timeoutOption, seconds];
}

/** Assertions see its text as the content, and its performance data as JSON. */
function recordOutput(run: Run, { text, measurements }: PluginOutput): void {
  run.answer.content = Buffer.from(text, 'utf8');
  run.answer.values = Object.fromEntries(
    measurements.map(({ name, value }) => [name, Number(value)]),
  );
}

/**
 * 0 OK, 1 WARNING, 2 CRITICAL. 3 UNKNOWN and other codes say nothing about the target. Nor do 1 and
 * 2 without output, which usually mean a crash or a usage error.
 */
function judgeStatus(run: Run, plugin: Plugin, { status, stderr }: Ended, { line }: PluginOutput) {
  if (status === 0) return;
  if (line === '') {
    const why = quoteSafely(stderr.trim(), run.sensitive);
    const ended = `${plugin.name} ended with ${status} and printed nothing`;
    throw new ProbeFailure('plugin_unknown', why === '' ? ended : `${ended}; stderr: ${why}`);
  }
  const detail = excerpt(quoteSafely(line, run.sensitive), MAX_DETAIL);
  switch (status) {
    case 1:
      run.warn('plugin_warning', detail);
      return;
    case 2:
      throw new ProbeFailure('plugin_critical', detail);
    case 3:
      throw new ProbeFailure('plugin_unknown', detail);
    default:
      throw new ProbeFailure('plugin_unknown', `exit status ${status}: ${detail}`);
  }
}
