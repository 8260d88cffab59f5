/** Creates, edits and deletes SLOs over several monitors. */
import { route } from '@trustmonitor/client';
import type { SloDetail } from '@trustmonitor/protocol';
import { remove } from '../api/client.ts';
import { Link, navigate } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Loading, Section } from '../parts/basics.tsx';
import { Folded } from '../parts/fold.tsx';
import { Cancel } from '../parts/form.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { paths } from '../routes.ts';

const SloForm = lazyPart(async () => (await import('./fields.tsx')).SloForm, <Loading />);

export function NewSlo({ onClose }: { readonly onClose: () => void }) {
  return (
    <Section title="New SLO" aside={<Cancel onClick={onClose} />}>
      <SloForm slo={null} onSaved={onClose} />
    </Section>
  );
}

interface Props {
  readonly slo: SloDetail;
  readonly reload: () => void;
}

export function ChangeSlo({ slo, reload }: Props) {
  const { id, monitor, owner } = slo;
  if (monitor !== null) {
    return (
      <p className="muted">
        Defined on the monitor. <Link to={paths.edit(monitor)}>Edit monitor</Link>
      </p>
    );
  }
  if (owner !== null) {
    return (
      <p className="muted">It was applied by “{owner}”: change it in the file that defines it.</p>
    );
  }
  return (
    <Section
      title="Settings"
      aside={
        <ActionButton
          className="danger"
          work={async () => {
            await remove(route('/v1/slos/{id}', { id }));
            navigate(paths.slos);
          }}
        >
          Delete SLO
        </ActionButton>
      }
    >
      <Folded title="Edit SLO">
        <SloForm key={id} slo={slo} onSaved={reload} />
      </Folded>
    </Section>
  );
}
