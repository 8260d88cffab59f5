/** What must hold for a monitor to be up. */
import type { MonitorResource } from '@trustmonitor/protocol';
import { duration } from '../model/words.ts';
import { Section } from '../parts/basics.tsx';
import { assertionLists } from './assertion-lists.ts';

export function MonitorAssertions({ monitor }: { readonly monitor: MonitorResource }) {
  const lists = assertionLists(monitor);
  const limit = duration(monitor.check.timeoutMs);
  return (
    <Section
      title="Assertions"
      aside={
        monitor.check.expect === 'down'
          ? 'Up while the target cannot be reached'
          : `Must succeed within ${limit}`
      }
    >
      {lists.length === 0 && <p className="muted">No further assertions.</p>}
      <ul className="assertion-lists">
        {lists.map(({ name, lines }) => (
          <li key={name}>
            <span className={lines.length === 0 ? undefined : 'muted'}>{name}</span>
            {lines.map((line, i) => (
              <code key={i}>{line}</code>
            ))}
          </li>
        ))}
      </ul>
    </Section>
  );
}
