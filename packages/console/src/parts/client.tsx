/** Shows and chooses the client that something belongs to. */
import { useClientNames, useClients } from './use-clients.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useIsLimited } from '../session.tsx';
import { Select } from './field.tsx';

export function ClientLink({ id }: { readonly id: string }) {
  const name = <bdi>{useClientNames()(id)}</bdi>;
  return useIsLimited() ? name : <Link to={paths.client(id)}>{name}</Link>;
}

/** Renders nothing for what has no client. */
export function ClientTag({ id }: { readonly id: string | null | undefined }) {
  const nameOf = useClientNames();
  return (
    typeof id === 'string' && (
      <span className="tag">
        for <bdi>{nameOf(id)}</bdi>
      </span>
    )
  );
}

interface SelectProps {
  readonly value: string | null | undefined;
  readonly onValue: (client: string | null) => void;
  readonly hint: string;
  readonly fault?: string | null;
}

/** Renders nothing while there is no client to choose. */
export function ClientSelect({ value, onValue, ...rest }: SelectProps) {
  const clients = useClients().data ?? [];
  if (clients.length === 0) return null;
  return (
    <Select<string>
      label="Client"
      value={value ?? ''}
      options={[['', 'None'], ...clients.map(({ id, name }) => [id, name] as const)]}
      onValue={(id) => onValue(id || null)}
      {...rest}
    />
  );
}
