/** The weekly digest's recipients and delivery status. */
import type { Channel, WeeklyDigestInput } from '@trustmonitor/protocol';
import { remove, write } from '../api/client.ts';
import { useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useAction } from '../parts/act.tsx';
import { ErrorMessage, Section } from '../parts/basics.tsx';
import { Select } from '../parts/field.tsx';
import { Moment } from '../parts/time.tsx';
import { useMay } from '../session.tsx';
import { showToast } from '../model/toast.ts';
import { faultsOf } from '../parts/written-fields.tsx';
import { Picker } from '../parts/picker.tsx';
import { useUnsaved } from '../parts/unsaved.tsx';
import { useChannelNames } from '../recipients/recipients.ts';

export function DigestSection({ channels }: { readonly channels: readonly Channel[] }) {
  const mayWrite = useMay('channels:write');
  const { data, error, reload } = useResource('/v1/digest', { everyMs: 30_000 });
  const senders = channels.filter(({ type }) => type === 'email').map(({ id }) => id);
  return (
    <Section title="Weekly digest" aside="Uptime and incidents by email, Mondays at 06:00 UTC">
      <ErrorMessage error={error} retry={reload} />
      {senders.length === 0 && (
        <p className="muted">
          <Link to={paths.newChannel}>Add an email channel</Link> to send it.
        </p>
      )}
      {mayWrite && data !== null && (senders.length > 0 || data.spec !== null) && (
        <DigestForm
          key={JSON.stringify(data.spec)}
          spec={data.spec}
          senders={senders}
          onSaved={reload}
        />
      )}
      {data?.deliveries.map(({ to, lastSentAt, lastError }) => (
        <p key={to} className={lastError === null ? 'muted' : 'warn'}>
          <bdi>{to}</bdi>:{' '}
          {lastError ??
            (lastSentAt === null ? (
              'last week’s digest is queued'
            ) : (
              <>
                sent <Moment at={lastSentAt} />
              </>
            ))}
        </p>
      ))}
    </Section>
  );
}

interface FormProps {
  readonly spec: WeeklyDigestInput | null;
  readonly senders: readonly string[];
  readonly onSaved: () => void;
}

function DigestForm({ spec, senders, onSaved }: FormProps) {
  const form = useUnsaved('digest', { to: spec?.to ?? [], chosen: spec?.channel ?? '' });
  const nameOf = useChannelNames();
  const { to, chosen } = form.values;
  const channel = senders.find((id) => id === chosen) ?? senders[0] ?? '';
  const act = useAction();
  const submit = act.onSubmit(async () => {
    await (to.length === 0 ? remove('/v1/digest') : write('PUT', '/v1/digest', { channel, to }));
    showToast(to.length === 0 ? 'Weekly digest turned off.' : 'Weekly digest saved.');
    form.reset();
    onSaved();
  });
  return (
    <>
      {form.notice}
      <form key={form.resets} className="form-row" onSubmit={submit} onInput={act.clear}>
        <Picker
          label="Recipients"
          hint="Press Enter to add another. Leave empty to turn it off."
          {...form.field('to')}
          fault={faultsOf(act.error)('/to') ?? act.error?.message ?? null}
        />
        <Select
          label="Email channel"
          value={channel}
          options={senders.map((id) => [id, nameOf(id)])}
          onValue={form.field('chosen').onValue}
        />
        <button type="submit" disabled={act.isBusy}>
          Save digest
        </button>
      </form>
    </>
  );
}
