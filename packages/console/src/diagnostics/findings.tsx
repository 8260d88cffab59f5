/** A list of the findings of `doctor`. */
import { titleFinding, type Finding } from '@trustmonitor/protocol/diagnosis';
import { served } from '../base.ts';
import { capitalised, withLocalTimes } from '../model/words.ts';
import { Mark } from '../parts/mark.tsx';

const LEVELS = {
  fail: { tone: 'down', label: 'failing' },
  warn: { tone: 'degraded', label: 'warning' },
  ok: { tone: 'up', label: 'ok' },
} as const;

export function Findings({ findings }: { readonly findings: readonly Finding[] }) {
  return (
    findings.length > 0 && (
      <ul className="rows health">
        {findings.map((finding, i) => (
          <FindingRow key={i} {...finding} />
        ))}
      </ul>
    )
  );
}

function FindingRow({ name, level, seen, advice }: Finding) {
  const { tone, label } = LEVELS[level];
  return (
    <li>
      <Mark tone={tone} label={label} size={14} />
      <b>{capitalised(titleFinding(name))}</b>
      <div className="grow">
        <p className="muted">{markUp(withLocalTimes(seen))}</p>
        {advice !== null && <p>{markUp(capitalised(advice))}</p>}
      </div>
    </li>
  );
}

/** A finding is plain text, with commands in backticks and runbooks by their paths. */
const markUp = (text: string) =>
  text.split(/(`[^`]+`|docs\/runbooks\/[\w.-]+\.md)/).map((part, i) => {
    if (i % 2 === 0) return part;
    if (part.startsWith('`')) return <code key={i}>{part.slice(1, -1)}</code>;
    return (
      <a key={i} href={served(part.slice('docs'.length))}>
        the runbook
      </a>
    );
  });
