/** Builds a monitors file from the result of an import. */
import type { Imported } from '@trustmonitor/import';
import type { OwnerName } from '@trustmonitor/protocol';
import { escaped, SecretNames } from '../../../platform/monitors-file/secret-names.ts';
import { API_VERSION } from '@trustmonitor/import/monitors-file';
import type { Exported } from '../../../platform/monitors-file/write.ts';

/** With `isLiteral`, `${NAME}` in values is text rather than a variable. */
export function fileOf(
  { defaults, monitors, channels, rotations, maintenance }: Imported,
  owner: OwnerName | null,
  isLiteral: boolean,
): Exported {
  const names = new SecretNames();
  const variable = (of: string, secret: string) => `\${${names.nameOf(of, secret)}}`;
  const sections = {
    defaults,
    channels: channels.map((channel) =>
      isLiteral ? escaped(channel, (secret) => variable(channel.id, secret)) : channel,
    ),
    rotations: rotations.map((rotation) => (isLiteral ? escaped(rotation) : rotation)),
    maintenance,
    monitors: monitors.map((monitor) =>
      isLiteral
        ? escaped(monitor, (secret) => ({ secret: variable(monitor.id ?? '', secret) }))
        : monitor,
    ),
  };
  const filled = Object.entries(sections).filter(([, value]) => Object.keys(value).length > 0);
  const head = { apiVersion: API_VERSION, ...(owner === null ? {} : { owner }) };
  return { document: { ...head, ...Object.fromEntries(filled) }, secrets: names.given };
}
