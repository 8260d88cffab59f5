/** A lie on purpose, in this browser's copy, to see it found out. */
import type { Bundle } from '@trustmonitor/protocol';
import { attempt } from '../model/errors.ts';
import { LIES, type Tampered } from '../model/tamper.ts';
import { Section } from '../parts/basics.tsx';

interface TamperProps {
  readonly bundle: Bundle;
  readonly tampered: Tampered | null;
  readonly onTamper: (tampered: Tampered | null) => void;
}

export function TamperDemo({ bundle, tampered: shown, onTamper }: TamperProps) {
  return (
    <Section title="Tamper test">
      <p>Change one thing in this browser’s copy, and see which check detects it.</p>
      <ul className="lies">
        {LIES.map((lie) => {
          const tampered = attempt(() => lie.apply(bundle));
          const possible = tampered instanceof Error ? null : tampered;
          return (
            <li key={lie.id}>
              <button
                type="button"
                disabled={possible === null}
                aria-pressed={shown !== null && shown.where === possible?.where}
                onClick={() => onTamper(possible)}
              >
                {lie.title}
              </button>
              <span className="muted">
                {tampered instanceof Error ? 'This file has no place for it.' : lie.why}
              </span>
            </li>
          );
        })}
      </ul>
      {shown !== null && (
        <button type="button" className="primary" onClick={() => onTamper(null)}>
          Restore original
        </button>
      )}
    </Section>
  );
}
