/** Sorts the documents of an import into modules, jobs and lists of targets. */
import type { SourceText } from '../draft.ts';
import { notesAt, type Note } from '../notes.ts';
import { readFields } from '../read-fields.ts';
import { at, fieldsOf, rowsOf, textOf, type Fields } from '../values.ts';
import { readYaml } from '../yaml-source.ts';
import { PROBE } from './fields.ts';
import { jobOfProbe, jobsOfChart } from './operator.ts';
import type { TargetFile } from './targets.ts';

export interface Documents {
  readonly modules: Record<string, unknown>;
  readonly jobs: { readonly job: Fields; readonly global: Fields }[];
  readonly targetFiles: TargetFile[];
  hasProbes: boolean;
}

export function readDocuments(sources: readonly SourceText[], notes: Note[]): Documents {
  const found: Documents = { modules: {}, jobs: [], targetFiles: [], hasProbes: false };
  function take(value: unknown, file: string, where: string): void {
    const fields = fieldsOf(value);
    const note = notesAt(notes, where);
    // The Helm chart has the exporter's configuration under `config`.
    const modules = fields['modules'] ?? at(fields, ['config', 'modules']);
    const jobs = fields['scrape_configs'] ?? (rowsOf(value).some(isProbeJob) ? value : undefined);
    const charted = jobsOfChart(fieldsOf(fields['serviceMonitor']), note);
    if (fields['scrape_config_files'] !== undefined) {
      note('scrape_config_files are read only if you pass them too', 'remark');
    }
    if (fields['kind'] === 'Probe') {
      const own = notesAt(
        notes,
        `${where} Probe ${textOf(fieldsOf(fields['metadata'])['name']) ?? ''}`,
      );
      const made = readFields(fields, PROBE, own, (probe) => jobOfProbe(probe, own));
      found.jobs.push(...made.map((job) => ({ job, global: {} })));
      found.hasProbes = true;
    } else if (fields['kind'] === 'HelmRelease') {
      if (at(fields, ['spec', 'valuesFrom']) !== undefined)
        note('valuesFrom is read only if you pass it too', 'remark');
      take(at(fields, ['spec', 'values']), file, where);
    } else if (/List$/.test(textOf(fields['kind']) ?? '')) {
      for (const item of rowsOf(fields['items'])) take(item, file, where);
    } else if (fields['kind'] === 'ConfigMap') {
      for (const [name, text] of Object.entries(fieldsOf(fields['data']))) {
        if (/\.(?:ya?ml|json)$/.test(name)) read({ file: `${file}/${name}`, text: String(text) });
      }
    } else if (modules !== undefined || jobs !== undefined || charted.length > 0) {
      found.jobs.push(...charted.map((job) => ({ job, global: {} })));
      found.hasProbes ||= charted.length > 0;
      Object.assign(found.modules, fieldsOf(modules));
      const global = fieldsOf(fields['global']);
      found.jobs.push(
        ...rowsOf(jobs)
          .filter(isProbeJob)
          .map((job) => ({ job, global })),
      );
    } else if (Array.isArray(value)) found.targetFiles.push({ file, value });
    else note('is not read: it has no modules, scrape_configs, targets or Probe', 'remark');
  }
  function read(source: SourceText): void {
    for (const one of readYaml(source)) take(one.value, source.file, one.placeOf([]));
  }
  sources.forEach(read);
  return found;
}

/** Other jobs collect metrics, and are not monitors. */
const isProbeJob = (job: Fields): boolean => /\/probe\/?$/.test(textOf(job['metrics_path']) ?? '');
