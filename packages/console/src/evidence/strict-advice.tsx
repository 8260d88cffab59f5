/** What an older network lacks, and the command that gives it. */
import { Copyable, Section } from '../parts/basics.tsx';

export function StrictAdvice() {
  return (
    <Section title="Strict verification">
      <p className="warn">
        This network is not strict: readers accept an outage that this server’s keys have invented.
      </p>
      <p>Run this with the root key, and give your readers the new root.json:</p>
      <Copyable
        text="trustmonitor keys strict --root-key root.key"
        label="the command that makes the network strict"
      />
    </Section>
  );
}
