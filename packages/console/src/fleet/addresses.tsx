/** The addresses that checks come from, in the forms that firewalls take. */
import type { AgentResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { Choice, Copyable, Section } from '../parts/basics.tsx';

const FORMS = {
  Lines: (ranges) => ranges.join('\n'),
  Commas: (ranges) => ranges.join(','),
  JSON: (ranges) => JSON.stringify(ranges),
  nginx: (ranges) => ranges.map((range) => `allow ${range};`).join('\n'),
} satisfies Record<string, (ranges: readonly string[]) => string>;
type Form = keyof typeof FORMS;

const OPTIONS = (Object.keys(FORMS) as Form[]).map((form) => [form, form] as const);

/** Agents report their own addresses, and nothing but an address may get into a firewall's rules. */
function listRanges({ addresses = [] }: AgentResource): string[] {
  return addresses.flatMap((address) => {
    const ipv4 = /^(?:::ffff:)?(\d{1,3}(?:\.\d{1,3}){3})$/i.exec(address)?.[1];
    if (ipv4 !== undefined) return `${ipv4}/32`;
    return /^[\da-f]*:[\da-f:]+$/i.test(address) ? `${address}/128` : [];
  });
}

export function Addresses({ agents }: { readonly agents: readonly AgentResource[] }) {
  const [form, setForm] = useState<Form>('Lines');
  const ranges = [...new Set(agents.flatMap(listRanges))].sort();
  const missing = agents.filter((one) => listRanges(one).length === 0).map(({ agent }) => agent);
  const text = FORMS[form](ranges);
  return (
    <div className="addresses">
      <Section
        title="Addresses for a firewall"
        aside={<Choice label="Format" value={form} options={OPTIONS} onValue={setForm} />}
      >
        <p>Checks come from these addresses. Copy them again when you add or move an agent.</p>
        {ranges.length > 0 && <Copyable key={text} text={text} label="the addresses" />}
        {missing.length > 0 && (
          <p className="warn">
            No public address is known for {missing.join(', ')}. An agent learns its address only if
            it reaches the server over the internet, or has one on an interface.
          </p>
        )}
      </Section>
    </div>
  );
}
