/** Diagnostics: the health of the monitoring itself, and its keys. */
import { summariseFindings, titleFinding, type Finding } from '@trustmonitor/protocol/diagnosis';
import { useRead } from '../api/resource.ts';
import { served } from '../base.ts';
import { capitalised, duration, plural, withLocalTimes } from '../model/words.ts';
import { Facts, ErrorMessage, Loading, PageHead, Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';
import { may, useSession } from '../session.tsx';
import { Keys } from './keys.tsx';
import { readDiagnosis } from './read-diagnosis.ts';

export function DiagnosticsPage() {
  return (
    <>
      <PageHead
        title="Diagnostics"
        lead={
          <p>
            The health of TrustMonitor itself. On the server, <code>trustmonitor doctor</code> also
            checks its files and processes.
          </p>
        }
      />
      <div className="columns">
        <SystemStatus />
        <Keys />
      </div>
    </>
  );
}

const LEVELS = {
  fail: { tone: 'down', label: 'failing' },
  warn: { tone: 'degraded', label: 'warning' },
  ok: { tone: 'up', label: 'ok' },
} as const;

function SystemStatus() {
  const session = useSession();
  const read = (signal: AbortSignal) => readDiagnosis((scope) => may(session, scope), signal);
  const { data, error } = useRead('diagnosis', read, { everyMs: 30_000 });
  if (data === null || error !== null) {
    return (
      <Section title="System status">
        {error === null ? <Loading /> : <ErrorMessage error={error} />}
      </Section>
    );
  }
  const { coordinator, findings } = data;
  const at = (level: Finding['level']) => findings.filter((one) => one.level === level);
  return (
    <Section title="System status" aside={capitalised(summariseFindings(findings))}>
      <Findings findings={[...at('fail'), ...at('warn')]} />
      <details>
        <summary>{plural(at('ok').length, 'check passes', 'checks pass')}</summary>
        <Findings findings={at('ok')} />
      </details>
      <Facts
        facts={[
          { name: 'Version', value: `${coordinator.version}, Node ${coordinator.node}` },
          { name: 'Started', value: <Ago at={coordinator.startedAt} /> },
          { name: 'Check delay', value: duration(coordinator.lagMs) },
        ]}
      />
    </Section>
  );
}

function Findings({ findings }: { readonly findings: readonly Finding[] }) {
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
