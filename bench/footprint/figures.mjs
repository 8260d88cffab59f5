// The tables of the row `system`.
import { FLEETS, INTERVAL_MS } from '../fleets.mjs';

export const [OURS, BESIDE, REFERENCE, KUMA] = ['TrustMonitor', 'beside', 'reference', 'Kuma'];
/** Of the reference's error. */
const WANTED_WITHIN_MS = { median: 3, p95: 10 };
/** A time is too long by more than 2 ms or a tenth. The known time lacks the handshake, so compare with the reference. */
export const SHARES = { short: '% too short', long: '% too long', leftOut: '% left out' };
const DAY_MS = 86_400_000;

export const round = (value, digits) => Number(value.toFixed(digits));

const gbPerDay = (bytes, windowMs) => (bytes * DAY_MS) / windowMs / 1e9;

export function printSystems(measured, windowMs) {
  const cells = ({ cpuMs, pssMb }) => ({
    'CPU, % of a core': round((100 * cpuMs) / windowMs, 1),
    'memory, MB': round(pssMb, 0),
  });
  const table = {};
  for (const one of measured) {
    const { label, written, probes, incidents, batches, newSegments } = one;
    table[label] = {
      ...cells(one),
      'GB written a day': round(gbPerDay(written, windowMs), 2),
      probes,
      ...(one.data && { batches, incidents, 'new WAL segments': newSegments }),
    };
    for (const [part, usage] of Object.entries(one.processes)) {
      table[`${label}: ${part}`] = cells(usage);
    }
  }
  console.table(table);
  console.log('Reported time less the known one, in ms:');
  const errors = measured.flatMap(({ label, errors: own }) =>
    Object.entries(own).map(([name, figures]) => [`${label}: ${name}`, figures]),
  );
  console.table(Object.fromEntries(errors.toSorted(([a], [b]) => a.localeCompare(b))));
}

/** The rows of the summary, for the first fleet. */
export function summarise(measured, title, windowMs) {
  const [ours] = measured;
  const find = (name, fleet = ours.fleet) =>
    measured.find((one) => one.name === name && one.fleet === fleet);
  const row = (what, read, other) => ({
    what: `${what}, ${title}`,
    ours: round(read(ours), 1),
    reference: other && round(read(other), 1),
  });
  const [reference, beside, kuma] = [find(REFERENCE), find(BESIDE), find(KUMA)];
  const cpuS = ({ cpuMs }) => cpuMs / 1_000;
  const compareWith = (other, option) => [
    row(`CPU in s, to ${option}`, cpuS, other),
    row(`memory in MB, to ${option}`, ({ pssMb }) => pssMb, other),
    row(`MB written, to ${option}`, (one) => one.written / 1e6, other),
  ];
  const written = row('GB written a day', (one) => gbPerDay(one.written, windowMs), reference);
  if (ours.probes === 0) return [written];
  const errorRows = Object.entries(WANTED_WITHIN_MS).flatMap(([figure, withinMs]) =>
    (FLEETS[ours.fleet].types ?? ['http']).map((type) => {
      const one = row(
        `error in ms, ${type}, ${figure}`,
        ({ errors }) => errors[type][figure],
        reference,
      );
      return { ...one, wanted: reference && round(one.reference + withinMs, 1) };
    }),
  );
  const shareRows = Object.values(SHARES).flatMap((share) =>
    (FLEETS[ours.fleet].types ?? ['http']).map((type) =>
      row(`times, ${type}, ${share}`, ({ errors }) => errors[type][share], reference),
    ),
  );
  const rows = [
    ...errorRows,
    ...shareRows,
    written,
    row('CPU in s', cpuS, reference),
    row('memory in MB', ({ pssMb }) => pssMb, reference),
    ...(kuma ? compareWith(kuma, '--kuma') : []),
    ...(beside ? compareWith(beside, '--beside') : []),
    row('monitors that fill a core of the agent, to --beside', monitorsPerCore, beside),
  ];
  if (!find(OURS, 'real') || !find(OURS, 'flapping')) return rows;
  function perIncident(name, field) {
    const [real, flapping] = [find(name, 'real'), find(name, 'flapping')];
    return (flapping[field] - real[field]) / (flapping.incidents - real.incidents);
  }
  return [
    ...rows,
    row('CPU in ms an incident, to --beside', ({ name }) => perIncident(name, 'cpuMs'), beside),
    row('kB an incident, to --beside', ({ name }) => perIncident(name, 'written') / 1e3, beside),
  ];
}

function monitorsPerCore({ processes, probes }) {
  const [, agent] = Object.entries(processes).find(([name]) => name.includes('agent'));
  return INTERVAL_MS / (agent.cpuMs / probes);
}
