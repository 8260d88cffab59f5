/** The impact, the components and the measured incidents of a declared incident. */
import { route } from '@trustmonitor/client';
import type { DeclaredIncident, IncidentResource } from '@trustmonitor/protocol';
import { useFirstPage, useResource } from '../api/resource.ts';
import { groupKey, nameGroup } from '../model/incident-group.ts';
import { Link } from '../navigation.tsx';
import { Choice, ErrorMessage } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { IMPACTS, optionsOf } from './labels.ts';

export type Scope = Pick<DeclaredIncident, 'impact' | 'components' | 'incidents'>;

interface FieldsProps {
  readonly page: string;
  readonly scope: Scope;
  readonly onChange: (scope: Scope) => void;
}

const RECENT = 100;
/** Resolved incidents that are offered, besides all open ones. */
const MAX_RESOLVED = 8;

const isOpen = ({ state, group }: IncidentResource): boolean =>
  state === 'open' || (group?.open ?? 0) > 0;

export function DeclaredFields({ page, scope, onChange }: FieldsProps) {
  const shown = useResource(route('/v1/status-pages/{id}/components', { id: page }));
  const components = shown.data?.components ?? [];
  const chooseComponent = (id: string, isOn: boolean): void => {
    const others = scope.components.filter((one) => one !== id);
    onChange({ ...scope, components: isOn ? [...others, id] : others });
  };
  return (
    <>
      <fieldset>
        <legend>Impact</legend>
        <Choice
          label="Impact"
          value={scope.impact}
          options={optionsOf(IMPACTS)}
          onValue={(impact) =>
            onChange({ ...scope, impact, incidents: impact === 'none' ? [] : scope.incidents })
          }
        />
      </fieldset>
      <fieldset>
        <legend>Affected components</legend>
        <ErrorMessage error={shown.error} retry={shown.reload} />
        <div className="boxes">
          {components.map(({ id, name }) => (
            <Checkbox
              key={id}
              label={<bdi>{name}</bdi>}
              checked={scope.components.includes(id)}
              onCheck={(isOn) => chooseComponent(id, isOn)}
            />
          ))}
        </div>
        <p className="hint">
          With none selected, all subscribers are notified.{' '}
          <Link to={paths.statusPage(page)}>Add a component</Link>
        </p>
      </fieldset>
      {scope.impact !== 'none' && (
        <Outages components={components} scope={scope} onChange={onChange} />
      )}
    </>
  );
}

interface OutagesProps extends Omit<FieldsProps, 'page'> {
  readonly components: readonly { readonly id: string }[];
}

function Outages({ components, scope, onChange }: OutagesProps) {
  const recent = useFirstPage(route('/v1/incidents', { limit: RECENT }));
  const shownHere = (recent.data ?? []).filter(({ monitor }) =>
    components.some(({ id }) => id === monitor),
  );
  const isChosen = ({ id }: IncidentResource): boolean => scope.incidents.includes(id);
  // One box for each group, on the member that is chosen.
  const groups = new Map(
    [...shownHere, ...shownHere.filter(isChosen)].map((one) => [groupKey(one), one]),
  );
  const measured = [...groups.values()].filter(
    (one, i) => isOpen(one) || i < MAX_RESOLVED || isChosen(one),
  );
  const chooseGroup = (member: IncidentResource, isOn: boolean): void => {
    const members = shownHere
      .filter((one) => groupKey(one) === groupKey(member))
      .map(({ id }) => id);
    const others = scope.incidents.filter((id) => !members.includes(id));
    onChange({ ...scope, incidents: isOn ? [...others, member.id] : others });
  };
  if (measured.length === 0) return null;
  return (
    <fieldset>
      <legend>Merge measured incidents into it</legend>
      <div className="boxes">
        {measured.map((one) => (
          <Checkbox
            key={one.id}
            label={
              <span>
                <bdi>{nameGroup(one)}</bdi>, <Moment at={one.beganAt} /> (
                {isOpen(one) ? 'open' : 'resolved'})
              </span>
            }
            checked={isChosen(one)}
            onCheck={(isOn) => chooseGroup(one, isOn)}
          />
        ))}
      </div>
      <p className="hint">
        Customers get one incident, which begins and ends with these outages. The measured downtime
        and its evidence stay.
      </p>
    </fieldset>
  );
}
