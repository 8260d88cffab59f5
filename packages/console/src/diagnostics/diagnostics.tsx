/** Diagnostics: the health of the monitoring itself, and its keys. */
import { summariseFindings, type Finding } from '@trustmonitor/protocol/diagnosis';
import { useRead } from '../api/resource.ts';
import { capitalised, duration, plural } from '../model/words.ts';
import { Facts, ErrorMessage, Loading, PageHead, Section } from '../parts/basics.tsx';
import { Ago } from '../parts/time.tsx';
import { may, useSession } from '../session.tsx';
import { Findings } from './findings.tsx';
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
