/** The form of an SLO over several monitors. */
import { route } from '@trustmonitor/client';
import type { SloDetail } from '@trustmonitor/protocol';
import { Unchecked, write } from '../api/client.ts';
import { useRegions } from '../api/regions.ts';
import { NotifySelect } from '../monitor-editor/channels.tsx';
import { DocumentForm } from '../monitor-editor/document-form.tsx';
import { SelectorFields } from '../monitor-editor/selector-fields.tsx';
import { writtenSloOf } from '../model/written.ts';
import type { Fields } from '../model/fields.ts';
import { BoxesAt, Fold, SelectAt, TextAt, type WrittenProps } from '../parts/written-fields.tsx';
import { PagedBox } from '../recipients/preview.tsx';
import { useIsLimited } from '../session.tsx';
import { showToast } from '../model/toast.ts';
import { regionChoice } from '../model/region-name.ts';

const NEW_SLO = { target: 99.9 };

interface Props {
  /** Null for a new one. */
  readonly slo: SloDetail | null;
  readonly onSaved: () => void;
}

export function SloForm({ slo, onSaved }: Props) {
  const initial = slo === null ? NEW_SLO : writtenSloOf(slo);
  const save = async (written: Fields): Promise<void> => {
    const body = new Unchecked({ selector: {}, ...written });
    if (slo === null) await write('POST', '/v1/slos', body);
    else await write('PUT', route('/v1/slos/{id}', { id: slo.id }), body);
    showToast(slo === null ? 'SLO created.' : 'SLO saved.');
    onSaved();
  };
  const ask = ({ selector, alerts }: Fields) => ({
    slo: { id: slo?.id, selector: selector ?? {}, alerts: alerts ?? undefined },
  });
  // A team cannot have an SLO over all monitors.
  const needsSelector = useIsLimited();
  // A new one is compared with the routing.
  const preview = (written: Fields) =>
    needsSelector && written['selector'] === undefined ? null : (
      <PagedBox
        event="A fast burn of its error budget"
        question={ask(written)}
        before={ask(slo === null ? { selector: written['selector'] } : initial)}
      />
    );
  return (
    <DocumentForm
      name={`slo ${slo?.id ?? ''}`}
      initial={initial}
      // The definition only: its measurements change constantly.
      version={slo && JSON.stringify(initial)}
      yamlLabel="SLO (YAML)"
      action={slo === null ? 'Create SLO' : 'Save changes'}
      fields={SloFields}
      preview={preview}
      save={save}
    />
  );
}

const WINDOWS = ['7', '28', '30', '90'].map((days) => [`${days}d`, `${days} days`] as const);
const SOURCES = [
  ['checks', 'checks'],
  ['traffic', 'users’ requests'],
] as const;
const COUNTS = [
  ['good', 'good'],
  ['bad', 'bad'],
] as const;

function SloFields(of: WrittenProps) {
  const regions = useRegions().map(regionChoice);
  const hasLatency = of.written['latency'] !== undefined;
  return (
    <>
      <div className="pair">
        <TextAt of={of} at="/name" label="Name" placeholder="Checkout" required />
        <TextAt of={of} at="/target" label="Target, %" syntax="number" required />
        <SelectAt of={of} at="/window" label="Window" options={WINDOWS} usual="30d" />
      </div>
      <SelectorFields of={of} at="/selector" />
      <NotifySelect {...of} />
      <Fold
        of={of}
        title="Latency and what counts"
        places={['/latency', '/source', '/degraded', '/partial', '/regions']}
      >
        <div className="pair">
          <TextAt
            of={of}
            at="/latency/threshold"
            label="Latency threshold"
            hint="such as 800ms"
            required={hasLatency}
          />
          <TextAt
            of={of}
            at="/latency/target"
            label="Responses within it, %"
            syntax="number"
            hint="such as 99"
            required={hasLatency}
          />
        </div>
        <div className="pair">
          <SelectAt of={of} at="/source" label="Measured by" options={SOURCES} usual="checks" />
          <SelectAt
            of={of}
            at="/degraded"
            label="Degraded counts as"
            options={COUNTS}
            usual="good"
          />
          <SelectAt of={of} at="/partial" label="Partial counts as" options={COUNTS} usual="good" />
        </div>
        {regions.length > 1 && (
          <BoxesAt
            of={of}
            at="/regions"
            label="Down from any of these regions counts as bad"
            options={regions}
            whenEmpty="the quorum decides"
          />
        )}
      </Fold>
    </>
  );
}
