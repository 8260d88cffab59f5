/** The fields of a selector, with the monitors that it matches. */
import { asFields, asList, fieldText, unlessEmpty, valueAt } from '../model/fields.ts';
import { writeAt, type WrittenProps } from '../parts/written-fields.tsx';
import { SelectorPicker } from '../parts/selector-picker.tsx';

export function SelectorFields({ of, at }: { readonly of: WrittenProps; readonly at: string }) {
  // YAML may have put anything there.
  const given = asFields(valueAt(of.written, at));
  const patterns = (name: string) => {
    const list = unlessEmpty(asList(given[name]));
    return list && { [name]: list.map(fieldText) };
  };
  const labels = Object.entries(asFields(given['labels'])).map(
    ([name, value]) => [name, fieldText(value)] as const,
  );
  const selector = {
    ...patterns('monitors'),
    ...patterns('groups'),
    ...(labels.length > 0 && { labels: Object.fromEntries(labels) }),
  };
  return (
    <div className="pair">
      <SelectorPicker
        value={selector}
        onValue={(next) => writeAt(of, at, Object.keys(next).length === 0 ? undefined : next)}
        errorAt={(pointer) => of.errorAt(at + pointer)}
      />
    </div>
  );
}
