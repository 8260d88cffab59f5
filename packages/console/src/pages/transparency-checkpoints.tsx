/** The retained checkpoints and their witnesses. */
import type { CheckpointResource } from '@trustmonitor/protocol';
import { duration, plural } from '../model/words.ts';
import { Empty, LoadState, Section } from '../parts/basics.tsx';
import { Moment } from '../parts/time.tsx';
import { More, useList } from './more.tsx';

const AT_ONCE = 20;

export function Checkpoints() {
  const list = useList<CheckpointResource>('/v1/log/checkpoints', {}, AT_ONCE, { everyMs: 15_000 });
  return (
    <Section title="Checkpoints" aside="newest first; old checkpoints are pruned">
      <LoadState of={list} />
      {list.data?.length === 0 && <Empty>No checkpoints yet.</Empty>}
      {list.data !== null && list.data.length > 0 && (
        <ul className="rows">
          {list.data.map((checkpoint) => (
            <Row key={checkpoint.size} checkpoint={checkpoint} />
          ))}
        </ul>
      )}
      <More list={list} what="checkpoints" />
    </Section>
  );
}

function Row({ checkpoint }: { readonly checkpoint: CheckpointResource }) {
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
