/** The transparency log: its latest checkpoint, witnesses and audit command. */
import type { CheckpointResource, SystemResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useResource, useText } from '../api/resource.ts';
import { attempt } from '../model/errors.ts';
import { readCheckpoint, type Head } from '../model/statement.ts';
import { duration, plural } from '../model/words.ts';
import {
  Copyable,
  Empty,
  ErrorMessage,
  Facts,
  LoadState,
  PageHead,
  Section,
} from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { Ago, Moment } from '../parts/time.tsx';
import { More, useList } from '../parts/more.tsx';
import { StrictAdvice } from './strict-advice.tsx';
import { ConsistencyCheck } from './transparency-consistency.tsx';
import { serverUrl } from '../base.ts';

export function TransparencyPage() {
  const checkpoint = useText('/log/checkpoint', { everyMs: 5_000 });
  const system = useResource('/v1/system', { everyMs: 15_000 });
  const note = checkpoint.data;
  const head = useMemo(() => (note === null ? null : attempt(() => readCheckpoint(note))), [note]);
  const log = system.data?.stored?.log ?? null;
  return (
    <>
      <PageHead
        title="Transparency log"
        lead="An append-only Merkle tree over every batch of votes, every record and every key ring. The agents cosign only heads that extend the one that they saw last: the past cannot be rewritten for one reader alone."
      />
      {system.data?.keyring.isStrict === false && <StrictAdvice />}
      <LoadState of={checkpoint} />
      {note !== null && (
        <div className="columns">
          <div>
            <Section title="Newest checkpoint">
              {head instanceof Error && <ErrorMessage error={head} retry={checkpoint.reload} />}
              {head !== null && !(head instanceof Error) && <HeadFacts head={head} />}
              <pre tabIndex={0}>{note}</pre>
            </Section>
            <Checkpoints />
          </div>
          <div>
            <Section title="Cosignatures" aside="of the agents, as witnesses">
              {head === null || head instanceof Error || head.cosignatures.length === 0 ? (
                <p className="muted">
                  {head instanceof Error ? 'They cannot be read.' : 'Not cosigned yet.'}
                </p>
              ) : (
                <Witnesses head={head} />
              )}
            </Section>
            <ConsistencyCheck note={note} />
            {log !== null && <Stored log={log} />}
            <Section title="Audit the log">
              <p>
                Anyone who has the root file can read the whole log, compute its tree again and hold
                every record against it:
              </p>
              <Copyable
                text={`trustmonitor log audit --url ${serverUrl()} --root root.json`}
                label="the command that audits"
              />
            </Section>
          </div>
        </div>
      )}
    </>
  );
}

function HeadFacts({ head }: { readonly head: Head }) {
  return (
    <Facts
      facts={[
        { name: 'Origin', value: <code>{head.origin}</code> },
        { name: 'Leaves', value: head.size.toLocaleString('en') },
        { name: 'Root', value: <code>{head.root}</code> },
      ]}
    />
  );
}

function Witnesses({ head }: { readonly head: Head }) {
  return (
    <ul className="rows">
      {head.cosignatures.map(({ witness, atMs }) => {
        const at = new Date(atMs).toISOString();
        return (
          <li key={witness}>
            <Mark tone="up" label="cosigned" size={14} />
            <span className="grow">{witness}</span>
            <span className="muted">
              <Moment at={at} show="clock" /> (<Ago at={at} />)
            </span>
          </li>
        );
      })}
    </ul>
  );
}

type StoredLog = NonNullable<NonNullable<SystemResource['stored']>['log']>;

function Stored({ log: { size, witnesses, checkpoint } }: { readonly log: StoredLog }) {
  return (
    <Section title="Log size">
      <Facts
        facts={[
          { name: 'Stored', value: plural(size, 'leaf', 'leaves') },
          { name: 'Witnesses', value: `${witnesses} in the policy` },
          checkpoint !== null && {
            name: 'Cosigned',
            value: `${checkpoint.size} leaves, by ${plural(checkpoint.cosignatures, 'witness', 'witnesses')}`,
          },
        ]}
      />
    </Section>
  );
}

const PAGE_SIZE = 20;

function Checkpoints() {
  const list = useList('/v1/log/checkpoints', PAGE_SIZE, {
    everyMs: 15_000,
  });
  return (
    <Section title="Checkpoints" aside="newest first; old checkpoints are pruned">
      <LoadState of={list} />
      {list.data?.length === 0 && <Empty>No checkpoints yet.</Empty>}
      {list.data !== null && list.data.length > 0 && (
        <ul className="rows">
          {list.data.map((checkpoint) => (
            <CheckpointRow key={checkpoint.size} checkpoint={checkpoint} />
          ))}
        </ul>
      )}
      <More list={list} what="checkpoints" />
    </Section>
  );
}

function CheckpointRow({ checkpoint }: { readonly checkpoint: CheckpointResource }) {
  const { size, signedAt, cosignedAt, cosignatures } = checkpoint;
  const tookMs = Date.parse(cosignedAt) - Date.parse(signedAt);
  return (
    <li>
      <div className="grow">
        <b>{plural(size, 'leaf', 'leaves')}</b>{' '}
        <span className="muted">
          signed <Moment at={signedAt} />, cosigned within {duration(Math.max(0, tookMs))}
        </span>
        <p className="muted">
          {cosignatures.length === 0
            ? 'no witnesses required'
            : cosignatures.map(({ witness, at }, i) => (
                <span key={witness} title={witness}>
                  {i > 0 && ' · '}
                  {witness.split('/').at(-1)} <Moment at={at} show="clock" />
                </span>
              ))}
        </p>
      </div>
    </li>
  );
}
