/** The tools that send their alerts here, and the lines to paste into each. */
import { route } from '@trustmonitor/client';
import { displayName, type SourceResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { remove, write } from '../api/client.ts';
import { reloadAll, useResource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { Moment } from '../parts/time.tsx';
import { Logo } from '../parts/icon.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { SourceForm, TYPE_NAMES } from './form.tsx';

const REFRESH = { everyMs: 5_000 };

type Panel = { readonly name: 'new' | 'edit' | 'setup'; readonly id?: string } | null;

export function SourcesPage() {
  const mayWrite = useMay('channels:write');
  const sources = useList(route('/v1/sources', {}), 100, REFRESH);
  const [panel, setPanel] = useState<Panel>(null);
  const onDone = (id?: string): void => {
    setPanel(id === undefined ? null : { name: 'setup', id });
    sources.reload();
  };
  const add = (
    <button type="button" className="primary" onClick={() => setPanel({ name: 'new' })}>
      Add source
    </button>
  );
  return (
    <>
      <PageHead
        title="Alert sources"
        lead={<p>Alerts from your other tools reach the same people, by the same rules.</p>}
        actions={mayWrite && add}
      />
      <LoadState of={sources} />
      {panel?.name === 'new' && <SourceForm source={null} onDone={onDone} />}
      {sources.data?.length === 0 && panel === null && (
        <Empty>
          No sources yet. Add Alertmanager, Grafana, or any tool that can send to PagerDuty.
        </Empty>
      )}
      <ul className="rows people">
        {sources.data?.map((source) => {
          const { id } = source;
          const opened = panel?.id === id ? panel.name : null;
          return (
            <li key={id}>
              <Summary source={source} />
              {mayWrite && (
                <div className="actions">
                  <button
                    type="button"
                    onClick={() => setPanel(opened === 'setup' ? null : { name: 'setup', id })}
                  >
                    {opened === 'setup' ? 'Hide setup' : 'Show setup'}
                  </button>
                  <button
                    type="button"
                    aria-label={`Edit ${displayName(source)}`}
                    onClick={() => setPanel({ name: 'edit', id })}
                  >
                    Edit
                  </button>
                  <SendTest id={id} />
                  <ActionButton
                    className="danger"
                    work={() => remove(route('/v1/sources/{id}', { id })).then(() => onDone())}
                  >
                    Delete
                  </ActionButton>
                </div>
              )}
              {opened === 'edit' && <SourceForm source={source} onDone={onDone} />}
              {opened === 'setup' && <Setup id={id} />}
            </li>
          );
        })}
      </ul>
      <More list={sources} what="sources" />
    </>
  );
}

function SendTest({ id }: { readonly id: string }) {
  const send = async (): Promise<void> => {
    const { warning } = await write('POST', route('/v1/sources/{id}/test', { id }), undefined);
    reloadAll();
    navigate(paths.warning(warning));
  };
  return (
    <ActionButton confirm="Send a test alert? It pages and escalates like a real one." work={send}>
      Send test alert
    </ActionButton>
  );
}

function Summary({ source }: { readonly source: SourceResource }) {
  const { id, type, openAlerts, lastFiredAt, lastProblem, owner } = source;
  const { unreadableAlerts, unreachedAlerts } = source;
  return (
    <div className="grow">
      <b>
        <bdi>{displayName(source)}</bdi>
      </b>
      <p className="muted">
        <Logo type={type} /> {TYPE_NAMES[type]} ·{' '}
        <Link to={`${paths.alerts}?source=${id}`}>{plural(openAlerts, 'open alert')}</Link> ·{' '}
        {lastFiredAt === null ? (
          'Waiting for the first alert'
        ) : (
          <>
            Last alert <Moment at={lastFiredAt} />
          </>
        )}
        {unreadableAlerts > 0 && ` · ${plural(unreadableAlerts, 'alert')} could not be read`}
        {unreachedAlerts > 0 && ` · ${plural(unreachedAlerts, 'alert')} reached nobody`}
        {owner !== null && ' · From a file: the next apply replaces edits'}
      </p>
      {lastProblem !== null && (
        <p className="muted">
          Last problem <Moment at={lastProblem.at} />: <bdi>{lastProblem.detail}</bdi>
        </p>
      )}
    </div>
  );
}

function Setup({ id }: { readonly id: string }) {
  const source = useResource(route('/v1/sources/{id}', { id }));
  const address = source.data?.address;
  if (address === undefined) return <LoadState of={source} />;
  const rotate = async (): Promise<void> => {
    await write('POST', route('/v1/sources/{id}/rotate', { id }), undefined);
    source.reload();
  };
  return (
    <div className="opened source-setup" key={address.key}>
      <Copyable label="URL" text={address.url} />
      {!address.url.includes(address.key) && (
        <Copyable label="integration key" text={address.key} />
      )}
      <p>{address.instructions} Keep the key secret.</p>
      <Copyable label="configuration" text={address.snippet} />
      <div className="actions">
        <ActionButton work={rotate}>Rotate key</ActionButton>
      </div>
    </div>
  );
}
