/** Regions by rounds. A cell opens to what the region's agent saw. */
import type { Vote } from '@trustmonitor/protocol';
import { useState } from 'react';
import type { Matrix, MatrixRound } from './matrix.ts';
import { EXACT_TIME } from '../model/words.ts';
import { Empty } from '../parts/basics.tsx';
import { Mark, toneOfVote } from '../parts/mark.tsx';
import { Attempts } from './attempts.tsx';

interface Opened {
  readonly round: string;
  readonly region: string;
}

export function VoteMatrix({ matrix }: { readonly matrix: Matrix }) {
  const [opened, setOpened] = useState<Opened | null>(null);
  if (matrix.rounds.length === 0) return <Empty>Raw results have expired.</Empty>;
  return (
    <>
      <div
        className="matrix-scroll"
        tabIndex={0}
        role="region"
        aria-label="Votes by region and round"
      >
        <table className="matrix">
          <thead>
            <tr>
              <th scope="col">Region</th>
              {matrix.rounds.map((round) => (
                <RoundHead key={round.id} round={round} />
              ))}
            </tr>
          </thead>
          <tbody>
            {matrix.rows.map(({ region, group, votes }) => (
              <tr key={region}>
                <th scope="row" title={`Voting group: ${group}`}>
                  {region}
                </th>
                {matrix.rounds.map((round, i) => (
                  <VoteCell
                    key={round.id}
                    region={region}
                    round={round}
                    vote={votes[i]}
                    isOpen={opened?.round === round.id && opened.region === region}
                    onOpen={setOpened}
                  />
                ))}
              </tr>
            ))}
          </tbody>
          <tfoot>
            <tr>
              <th scope="row">Quorum</th>
              {matrix.rounds.map(({ id, verdict }) => (
                <td key={id}>
                  <Mark tone={verdict} size={14} />
                </td>
              ))}
            </tr>
          </tfoot>
        </table>
      </div>
      <p className="muted matrix-key">
        <span className="recorded-key" aria-hidden="true" /> checks included in the evidence
      </p>
      {opened !== null && (
        <Attempts
          key={`${opened.round} ${opened.region}`}
          {...opened}
          onClose={() => setOpened(null)}
        />
      )}
    </>
  );
}

interface VoteCellProps {
  readonly region: string;
  readonly round: MatrixRound;
  readonly vote: Vote | null | undefined;
  readonly isOpen: boolean;
  readonly onOpen: (opened: Opened | null) => void;
}

function VoteCell({ region, round, vote, isOpen, onOpen }: VoteCellProps) {
  if (vote === undefined) return <td className="not-asked" />;
  const outcome = vote ?? 'no response';
  return (
    <td>
      <button
        type="button"
        className="cell"
        aria-expanded={isOpen}
        aria-label={`${region}, round of ${EXACT_TIME.format(new Date(round.openedAt))}: ${outcome}`}
        title={`${region}: ${outcome}`}
        onClick={() => onOpen(isOpen ? null : { round: round.id, region })}
      >
        <Mark tone={toneOfVote(vote)} label="" />
      </button>
    </td>
  );
}

function RoundHead({ round }: { readonly round: MatrixRound }) {
  const { openedAt, isRecorded } = round;
  const title = `${openedAt}${isRecorded ? ', in a signed record' : ''}`;
  return (
    <th scope="col" className={isRecorded ? 'recorded' : ''} title={title}>
      <span>{EXACT_TIME.format(new Date(openedAt))}</span>
    </th>
  );
}
