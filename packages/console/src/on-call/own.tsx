/** What concerns only the user: their channels and their calendar. */
import { write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { ActionButton } from '../parts/act.tsx';
import { Copyable, LoadState, Section } from '../parts/basics.tsx';
import { OwnChatUsers } from './chat-users.tsx';
import { OwnChannels } from './own-channels.tsx';
import { ShiftNotice } from './shift-notice.tsx';

export function OwnOnCallSections({ onChanged }: { readonly onChanged: () => void }) {
  const own = useResource('/v1/on-call/me');
  if (own.data === null) return <LoadState of={own} />;
  const { calendarUrl } = own.data;
  return (
    <>
      <OwnChannels onChanged={onChanged} />
      <OwnChatUsers users={own.data.chatUsers} onChanged={own.reload} />
      <Section title="Your calendar">
        <div className="own-calendar">
          <ShiftNotice isOn={own.data.notifyAtShiftStart} onSaved={own.reload} />
          <p className="muted">
            Subscribe to this address in your calendar. Anyone who has it sees your shifts.
          </p>
          <Copyable text={calendarUrl} label="the address" />
          <div>
            <ActionButton
              work={() => write('POST', '/v1/on-call/me/calendar', undefined).then(own.reload)}
            >
              Replace address
            </ActionButton>
          </div>
        </div>
      </Section>
    </>
  );
}
