/** Import of monitors files, lists and the files of other tools, which are read in the browser. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { useState } from 'react';
import { getAll, hasStatus } from '../api/client.ts';
import { findOwnFiles, type OwnFiles } from './own-files.ts';
import { OwnReview } from './own-review.tsx';
import type { Existing } from './plan.ts';
import { PASTED, readFiles, type Source } from './read-files.ts';
import { useAction } from '../parts/act.tsx';
import { Facts, ErrorMessage, PageHead, Section } from '../parts/basics.tsx';
import { ImportReview } from './review.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { navigate } from '../navigation.tsx';
import { paths } from '../routes.ts';

const FILES = [
  { name: 'TrustMonitor', value: 'Monitors files, with the logos and schemas that they name' },
  { name: 'A list', value: 'URLs or host names: one a line, CSV or xlsx' },
  {
    name: 'Uptime Kuma',
    value:
      'data/kuma.db, together with kuma.db-wal if there is one; a dump of its MariaDB; or a JSON backup',
  },
  { name: 'Gatus', value: 'config.yaml, or all files of its folder' },
  { name: 'Upptime', value: '.upptimerc.yml' },
  { name: 'UptimeRobot', value: 'The saved response of GET /v3/monitors' },
  {
    name: 'Better Stack',
    value: 'The saved responses of GET /api/v2/monitors and /api/v2/heartbeats',
  },
  { name: 'Checkly', value: 'The saved response of GET /v1/checks' },
  {
    name: 'Prometheus',
    value: 'blackbox.yml, prometheus.yml, files with targets and Probe resources',
  },
];

export function ImportPage() {
  const [read, setRead] = useState<{ source: Source; existing: Existing } | null>(null);
  const [own, setOwn] = useState<OwnFiles | null>(null);
  // A pasted configuration can hold passwords.
  const form = useUnsaved('import', { list: '' }, { isSecret: () => true });
  const pasted = form.values.list;
  const act = useAction();
  const done = form.discardAnd(() => navigate(paths.overview));
  if (own !== null) return <OwnReview files={own} onDone={done} onCancel={() => setOwn(null)} />;
  if (read !== null) return <ImportReview {...read} onDone={done} onCancel={() => setRead(null)} />;
  const choose = (files: readonly File[]): void =>
    act.run(async () => {
      const found = await findOwnFiles(files).catch(withHint);
      setOwn(found);
      if (found !== null) return;
      const [source, existing] = await Promise.all([
        readFiles(files).catch(withHint),
        readExisting(),
      ]);
      setRead({ source, existing });
    });
  return (
    <>
      <PageHead title="Import monitors" lead="Review and test everything before it is saved." />
      <label className="drop-zone">
        <b>{act.isBusy ? 'Reading…' : 'Drop files here, or choose them'}</b>
        <span>
          Files are read in your browser. Converted monitors are tested from your regions.
        </span>
        <input
          type="file"
          multiple
          onChange={({ target }) => {
            const files = [...(target.files ?? [])];
            // So that the same file can be chosen again after it was fixed.
            target.value = '';
            if (files.length > 0) choose(files);
          }}
        />
      </label>
      <form
        className="import-paste"
        onSubmit={(event) => {
          event.preventDefault();
          choose([new File([pasted], PASTED)]);
        }}
      >
        {form.notice}
        <label className="field">
          Or paste URLs, host names or rows of a spreadsheet
          <textarea
            rows={4}
            spellCheck={false}
            placeholder={'https://shop.example/\nblog.example'}
            value={pasted}
            onChange={({ target }) => form.change({ list: target.value })}
          />
        </label>
        <button type="submit" disabled={act.isBusy || pasted.trim() === ''}>
          Review list
        </button>
      </form>
      <ErrorMessage error={act.error} />
      <Section title="Supported files">
        <Facts facts={FILES} />
      </Section>
    </>
  );
}

function withHint(error: unknown): never {
  if (!isTrustMonitorError(error) || error.hint === undefined) throw error;
  throw new Error(`${error.message}: ${error.hint}`, { cause: error });
}

async function readExisting(): Promise<Existing> {
  const [monitors, channel, maintenance, page] = await Promise.all([
    getAll('/v1/monitors', Infinity),
    idsAt('/v1/channels'),
    idsAt('/v1/maintenance'),
    idsAt('/v1/status-pages'),
  ]);
  return {
    monitor: new Map(monitors.map(({ id, name, spec }) => [id, { ...spec, name }])),
    channel,
    maintenance,
    page,
  };
}

async function idsAt(
  path: '/v1/channels' | '/v1/maintenance' | '/v1/status-pages',
): Promise<Set<string>> {
  try {
    return new Set((await getAll(path, Infinity)).map(({ id }) => id));
  } catch (error) {
    // A user who cannot read them cannot overwrite them either.
    if (hasStatus(error, 403)) return new Set();
    throw error;
  }
}
