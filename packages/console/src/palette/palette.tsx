/** The command palette: searches pages, monitors and common actions. */
import { Combobox, ComboboxItem, ComboboxList, ComboboxProvider, Dialog } from '@ariakit/react';
import type { MonitorUptime } from '@trustmonitor/protocol';
import { useContext, useState } from 'react';
import {
  joinMonitors,
  useFirstMonitors,
  useFound,
  useNamedMonitors,
} from '../api/monitor-lookup.ts';
import { useDeletedMatches } from '../api/deleted-monitors.ts';
import { useOpenIncidents, useOpenSilences } from '../api/overview.ts';
import { navigate, usePath } from '../navigation.tsx';
import { startTask } from '../parts/focus.ts';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { routeOf } from '../routes.ts';
import { useSettled } from '../parts/settled.ts';
import { useSession } from '../session.tsx';
import { OpenAlerts } from '../api/alerts.ts';
import { MONITOR_VERBS, commandsOf, openDeleted, type Command } from './commands.ts';
import { search, withoutVerbs } from './search.ts';
import { showError } from '../model/toast.ts';

/** Null while the server searches. Enter acts at once, so it must not meet a monitor that only resembles the one meant. */
function useMonitors(text: string, here: string | null): readonly MonitorUptime[] | null {
  const { monitors, hasMore } = useFirstMonitors();
  const settled = useSettled(text);
  const sought = hasMore ? settled : '';
  const subject = withoutVerbs(sought, MONITOR_VERBS);
  const [byText, bySubject] = [useFound(sought), useFound(subject)];
  const named = useNamedMonitors(hasMore ? [here ?? [], subject || []].flat() : []);
  if (byText === null || bySubject === null || (hasMore && settled !== text)) return null;
  return joinMonitors(named, byText, bySubject, monitors);
}

function useCommands(text: string) {
  const session = useSession();
  const incidents = useOpenIncidents().data ?? [];
  const silences = useOpenSilences().data ?? [];
  const { alerts } = useContext(OpenAlerts);
  const { page, id } = routeOf(usePath());
  const here = page === 'monitor' ? id : null;
  const monitors = useMonitors(text, here);
  const situation = { session, here, alerts, monitors: monitors ?? [], incidents, silences };
  return { commands: commandsOf(situation), isSearching: monitors === null };
}

function carryOut({ to, button }: Command): void {
  if (button !== undefined) startTask(button);
  if (typeof to === 'string') navigate(to);
  else to().catch(showError);
}

export function Palette({ onClose }: { readonly onClose: () => void }) {
  const [text, setText] = useState('');
  const { commands, isSearching } = useCommands(text);
  const deleted = useDeletedMatches(useSettled(text));
  const shown = search(isSearching ? commands : [...commands, ...deleted.map(openDeleted)], text);
  return (
    <Dialog
      open
      onClose={onClose}
      className="palette"
      aria-label="Command palette"
      backdrop={<div className="backdrop" />}
    >
      <ComboboxProvider focusLoop="vertical" setInputValue={setText}>
        <Combobox
          autoSelect="always"
          placeholder="Page, monitor, or an action such as “pause shop”"
          aria-label="Command"
        />
        <ComboboxList aria-label="Results" alwaysVisible>
          {shown.map((command) => (
            <ComboboxItem
              key={`${command.monitor ?? ''} ${command.words}`}
              focusOnHover
              onClick={() => {
                onClose();
                carryOut(command);
              }}
            >
              {command.icon !== undefined && <Icon name={command.icon} />}
              {command.tone !== undefined && <Mark tone={command.tone} size={15} />}
              <span>{command.words}</span>
              {command.aside !== undefined && <small>{command.aside}</small>}
            </ComboboxItem>
          ))}
        </ComboboxList>
        {shown.length === 0 && <p>{isSearching ? 'Searching…' : 'No matches'}</p>}
      </ComboboxProvider>
      <footer>
        <kbd>/</kbd> search <kbd>J</kbd> <kbd>K</kbd> move <kbd>X</kbd> select <kbd>S</kbd> silence{' '}
        <kbd>C</kbd> add monitor
      </footer>
    </Dialog>
  );
}
