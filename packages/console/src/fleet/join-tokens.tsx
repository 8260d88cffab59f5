/** Lists and revokes join tokens, and creates reusable ones. */
import { route } from '@trustmonitor/client';
import { REUSABLE_TOKEN, type JoinTokenInput, type JoinTokenSummary } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { ActionButton } from '../parts/act.tsx';
import { Section, Table } from '../parts/basics.tsx';
import { Field, Select } from '../parts/field.tsx';
import { ActionForm, Submit, useFields } from '../parts/form.tsx';
import { Moment } from '../parts/time.tsx';
import { serverNow } from '../model/server-time.ts';

interface FormProps {
  readonly regions: readonly string[];
  readonly create: (input: JoinTokenInput) => Promise<void>;
}

export function ReusableTokenForm({ regions, create }: FormProps) {
  const { defaultLimit, maxLimit, defaultDays, maxDays } = REUSABLE_TOKEN;
  const { values, field } = useFields({
    region: regions[0] ?? '',
    limit: String(defaultLimit),
    days: String(defaultDays),
  });
  const submit = (): Promise<void> =>
    create({
      region: values.region,
      reusable: true,
      limit: Number(values.limit),
      ttlSeconds: Number(values.days) * 86_400,
    });
  return (
    <details>
      <summary>Ephemeral agents</summary>
      <p className="muted">
        A reusable token fits a launch template or a Deployment. Its agents share the region’s
        checks, do not witness the log, and are forgotten when they stop.
      </p>
      <ActionForm className="form-row" work={submit} hasErrorBelow>
        <Select
          label="Region to join"
          options={regions.map((region) => [region, region])}
          {...field('region')}
        />
        <Field
          label="Agents at a time"
          type="number"
          min={1}
          max={maxLimit}
          required
          {...field('limit')}
        />
        <Field
          label="Valid for (days)"
          type="number"
          min={1}
          max={maxDays}
          required
          {...field('days')}
        />
        <Submit>Create reusable token</Submit>
      </ActionForm>
    </details>
  );
}

interface ListProps {
  readonly tokens: readonly JoinTokenSummary[];
  readonly onRevoked: (id: string) => void;
}

export function JoinTokens({ tokens, onRevoked }: ListProps) {
  if (tokens.length === 0) return null;
  const actions = { title: <span className="spoken">Actions</span> };
  return (
    <Section title="Join tokens">
      <Table
        frame={{ tabIndex: 0, role: 'region', 'aria-label': 'Table of join tokens' }}
        columns={['Token', 'Region', 'Type', 'Agents', 'Expires', 'Created by', actions]}
      >
        {tokens.map(({ id, region, reusable, alive, limit, agent, expiresAt, createdBy }) => (
          <tr key={id}>
            <th scope="row">{id}</th>
            <td>{region}</td>
            <td>{reusable ? 'reusable' : 'one-time'}</td>
            <td>{reusable ? `${alive} of ${limit}` : (agent ?? '–')}</td>
            <td>
              <Moment at={expiresAt} />
              {Date.parse(expiresAt) < serverNow() && <span className="tag alarming">expired</span>}
            </td>
            <td>{createdBy}</td>
            <td className="row-actions">
              <ActionButton
                className="danger"
                work={() => remove(route('/v1/join-tokens/{id}', { id })).then(() => onRevoked(id))}
              >
                Revoke token
              </ActionButton>
            </td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}
