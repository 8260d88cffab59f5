/** The routing rules, in their file format. */
import type { RoutingResource } from '@trustmonitor/protocol';
import { send, write } from '../api/client.ts';
import { loadPart } from '../api/part.ts';
import { useRead } from '../api/resource.ts';
import { Fault, Loading, Section } from '../parts/basics.tsx';
import { YamlForm } from '../parts/form.tsx';

interface Read {
  readonly etag: string;
  readonly text: string;
}

const EXAMPLE = `notify: [ops]
remindEvery: 4h
routes:
  - match: { labels: { team: payments } }
    severity: [critical]
    notify: [payments-pager]
    escalate: [{ after: 15m, notify: [ops] }]`;

export function RoutingSection({ mayWrite }: { readonly mayWrite: boolean }) {
  const read = useRead<Read>('routing', readRouting);
  return (
    <Section title="Routing rules" aside="first match wins; monitor settings override">
      {read.error !== null && <Fault error={read.error} retry={read.reload} />}
      {read.data === null && read.error === null && <Loading />}
      {read.data !== null && mayWrite && (
        <RoutingForm key={read.data.etag} read={read.data} reload={read.reload} />
      )}
      {read.data !== null && !mayWrite && (
        <pre tabIndex={0}>
          {read.data.text === '' ? 'All alerts go to all channels.' : read.data.text}
        </pre>
      )}
    </Section>
  );
}

/** Loaded with the schemas and YAML, which weigh more than the page. */
async function readRouting(signal: AbortSignal): Promise<Read> {
  const { yamlOf } = await loadPart(() => import('../editor/written.ts'));
  const response = await send('GET', '/v1/routing', { signal });
  const { spec } = (await response.json()) as RoutingResource;
  const text = Object.keys(spec).length === 0 ? '' : yamlOf(spec);
  return { etag: response.headers.get('etag') ?? '*', text };
}

interface FormProps {
  readonly read: Read;
  readonly reload: () => void;
}

function RoutingForm({ read: { text, etag }, reload }: FormProps) {
  return (
    <YamlForm
      label="Routes (YAML)"
      hint="Empty: all alerts go to all channels. The first match wins, unless it has continue: true."
      action="Save routing rules"
      example={EXAMPLE}
      text={text}
      save={async (routing) => {
        await write('PUT', '/v1/routing', routing, { 'if-match': etag });
        reload();
      }}
    />
  );
}
