/** A list of steps that can be added, moved and removed. */
import { useState, type ReactNode } from 'react';
import type { Fields } from '../model/fields.ts';
import { moved, stepsOf } from '../model/steps.ts';
import { plural } from '../model/words.ts';
import { Folded } from '../parts/fold.tsx';
import type { WrittenProps } from '../parts/written-fields.tsx';

export interface StepProps {
  readonly step: Fields;
  readonly number: number;
  readonly onReplace: (step: Fields) => void;
  readonly errorAt: (pointer: string) => string | null;
}

interface StepListProps extends WrittenProps {
  readonly hint: string;
  readonly minSteps: number;
  readonly newStep: (steps: readonly Fields[]) => Fields;
  readonly fields: (props: StepProps) => ReactNode;
}

/** The steps that a monitor already has start folded. */
export function StepList(props: StepListProps) {
  const { length } = stepsOf(props.written);
  const [isFolded] = useState(length > 0);
  if (!isFolded) return <Steps {...props} />;
  return (
    <Folded
      title="Edit steps"
      note={plural(length, 'step')}
      hasFault={props.errorAt('/steps') !== null}
    >
      <Steps {...props} />
    </Folded>
  );
}

function Steps(props: StepListProps) {
  const { written, onWrite, errorAt, hint, minSteps, newStep, fields: StepFields } = props;
  const steps = stepsOf(written);
  // Part of each key: reordering remounts the steps, whose text areas hold local state.
  const [order, setOrder] = useState(0);
  const write = (next: readonly Fields[]): void =>
    onWrite({ steps: next.length === 0 ? undefined : next });
  const action = (label: string, isPossible: boolean, next: () => readonly Fields[]) => (
    <button
      type="button"
      disabled={!isPossible}
      onClick={() => {
        setOrder(order + 1);
        write(next());
      }}
    >
      {label}
    </button>
  );
  return (
    <fieldset className="journey">
      <legend>Steps</legend>
      <p className="hint">{hint}</p>
      <ol>
        {steps.map((step, i) => (
          <li key={`${order} ${i}`}>
            <StepFields
              step={step}
              number={i + 1}
              onReplace={(next) => write(steps.with(i, next))}
              errorAt={(pointer) => errorAt(`/steps/${i}${pointer}`)}
            />
            <div className="actions">
              {action('Move up', i > 0, () => moved(steps, i, i - 1))}
              {action('Move down', i < steps.length - 1, () => moved(steps, i, i + 1))}
              {action('Remove step', steps.length > minSteps, () => steps.toSpliced(i, 1))}
            </div>
          </li>
        ))}
      </ol>
      <button type="button" onClick={() => write([...steps, newStep(steps)])}>
        Add step
      </button>
      {steps.length < minSteps && <p className="hint faulty">{errorAt('/steps')}</p>}
    </fieldset>
  );
}
