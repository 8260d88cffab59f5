/**
 * Imports blackbox_exporter modules with the Prometheus jobs that list their targets. Follows
 * prober/*.go.
 */
import {
  limitTimeout,
  settle,
  type Draft,
  type Imported,
  type Probed,
  type SourceText,
} from '../draft.ts';
import { noteRecipients, notesAt, skip, type Note, type AddNote } from '../notes.ts';
import { prometheusDuration } from '../duration.ts';
import { refused } from '../json-source.ts';
import { layered, readFields } from '../read-fields.ts';
import { fieldsOf, given, orNull, textOf, type Fields } from '../values.ts';
import { readDocuments } from './documents.ts';
import { JOB, moduleGuide } from './fields.ts';
import { http } from './http.ts';
import { dns, grpc, icmp, tcp, websocket } from './kinds.ts';
import { USUAL_MODULES } from './operator.ts';
import { targetsOf, type Target } from './targets.ts';

/** The exporter has no retries: one failed scrape is a failure. */
const DEFAULTS = { retries: 0, confirm: { rounds: 1, after: 0 }, recover: { rounds: 1 } };

/** Both configurations in any order, with files of targets. Throws `input.malformed`. */
export function importBlackbox(sources: readonly SourceText[]): Imported {
  const notes: Note[] = [
    { where: 'alerting rules', what: 'are not read: to wait as their `for` does, set `confirm`' },
    {
      where: 'names with IPv4 and IPv6 addresses',
      what: 'are checked over either; blackbox_exporter uses only the preferred family',
    },
  ];
  noteRecipients(notesAt(notes, "Alertmanager's receivers"), false);
  const { modules, jobs, targetFiles, hasProbes } = readDocuments(sources, notes);
  if (hasProbes && Object.keys(modules).length === 0) {
    Object.assign(modules, USUAL_MODULES);
    const what =
      "are the exporter's defaults: pass its configuration, ConfigMap or Helm values too";
    notesAt(notes, 'modules')(what);
  }
  refuseMissing(sources.map(({ file }) => file).join(', '), modules, jobs);
  const drafts = jobs.flatMap(({ job, global }) => {
    const note = notesAt(notes, `job ${textOf(job['job_name']) ?? 'blackbox'}`);
    return readFields(job, JOB, note, (own) =>
      targetsOf(own, targetFiles, notes).flatMap((target) => {
        const module = fieldsOf(modules[target.module]);
        const guide = moduleGuide(textOf(module['prober']) ?? '');
        return readFields(module, guide, notesAt(notes, `module ${target.module}`), (settings) =>
          draftTarget(target, layered(own, global), settings, notes),
        );
      }),
    );
  });
  return settle(drafts, notes, { judgesAnyStatus: true, defaults: DEFAULTS });
}

function refuseMissing(where: string, modules: Fields, jobs: readonly unknown[]): void {
  if (Object.keys(modules).length > 0 && jobs.length > 0) return;
  const what =
    jobs.length === 0
      ? 'no scrape_configs with metrics_path: /probe, and no Probe with targets'
      : 'no modules';
  throw refused(
    where,
    `has ${what}`,
    'pass the configurations of blackbox_exporter and Prometheus',
  );
}

function draftTarget(target: Target, job: Fields, module: Fields, notes: Note[]): Draft[] {
  const { where, address, labels } = target;
  const note = notesAt(notes, where);
  const probe = probeOf(target, module, note);
  if ('why' in probe) return skip(probe.why, note);
  const intervalMs = prometheusDuration(job['scrape_interval']) ?? 60_000;
  const shown = Object.entries(labels).filter(
    ([name]) => !name.startsWith('__') && name !== 'job' && name !== 'instance',
  );
  const input = {
    name: labels['instance'] ?? address,
    ...given({ group: labels['job'] ?? null, labels: orNull(Object.fromEntries(shown)) }),
    interval: intervalMs / 1_000,
    timeout: limitTimeout(timeoutMs(job, module, intervalMs) / 1_000, intervalMs / 1_000, note),
    ...probe.input,
  };
  return [{ ...probe, where, input }];
}

/** Half a second is left for the scrape (prober/handler.go). */
function timeoutMs(job: Fields, module: Fields, intervalMs: number): number {
  const usual = Math.min(intervalMs, 10_000);
  const scrape = Math.min(intervalMs, prometheusDuration(job['scrape_timeout']) ?? usual) - 500;
  const own = prometheusDuration(module['timeout']) ?? 0;
  return own > 0 && (own < scrape || scrape < 0) ? Math.min(own, intervalMs) : scrape;
}

function probeOf({ address, module, labels }: Target, settings: Fields, note: AddNote): Probed {
  const prober = textOf(settings['prober']);
  const own = fieldsOf(settings[prober ?? '']);
  switch (prober) {
    case 'http':
      return http(address, withHost(own, labels['__param_hostname']), note);
    case 'tcp':
      return tcp(address, own);
    case 'icmp':
      return icmp(address, own);
    case 'dns':
      return dns(address, own, note);
    case 'grpc':
      return grpc(address, own);
    case 'websocket':
      return websocket(address, own);
    default:
      return {
        why: prober === null ? `there is no module ${module}` : `there is no check for ${prober}`,
      };
  }
}

/** The `hostname` parameter sets the Host header (prober/handler.go). */
const withHost = (settings: Fields, host: string | undefined): Fields =>
  host === undefined
    ? settings
    : layered({ headers: { ...fieldsOf(settings['headers']), Host: host } }, settings);
