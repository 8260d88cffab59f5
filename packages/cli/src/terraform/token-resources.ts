/** Plans, creates, refreshes and revokes tokens. They have no data source and no import, because their secrets cannot be read. */
import { checkItem } from '@trustmonitor/import/monitors-file';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { hasUnknown, pack, parseSaved, UNKNOWN, unpack, type Wire } from './cty.ts';
import { describeFault } from './diagnostics.ts';
import { TOKEN_KINDS, type TokenKind } from './kinds/tokens.ts';
import type { Change, Handlers, Subject } from './messages.ts';
import { describeOutput, listFields, type Field } from './schema.ts';
import type { Session } from './session.ts';
import { fromSaved, mapFields, toInput, toWire } from './values.ts';

export interface TokenType {
  readonly name: string;
  readonly kind: TokenKind;
  readonly fields: readonly Field[];
}

const describeText = (key: string, description: string): Field =>
  describeOutput(key, { type: 'string', description });

export const listTokenTypes = (): TokenType[] =>
  TOKEN_KINDS.map((kind) => ({
    name: `trustmonitor_${kind.name}`,
    kind,
    fields: [
      ...listFields(kind.input),
      describeText('id', 'Chosen by the server.'),
      describeText('state', '`active`, `used` or `expired`.'),
      ...Object.entries(kind.secrets).map(([key, description]) => ({
        ...describeText(key, description),
        isSensitive: true,
      })),
    ],
  }));

/** `known` throws while the provider's own settings are unknown. */
export function listTokenHandlers(type: TokenType, known: () => Session): Handlers {
  const { name, kind, fields } = type;
  return {
    ValidateResourceConfig({ value }: Subject) {
      const input = toInput(fields, unpack(value) ?? {});
      const faults = hasUnknown(input) ? [] : checkItem(kind, input, CHECKS);
      return { diagnostics: faults.map(({ path, what }) => describeFault(fields, path, what)) };
    },
    UpgradeResourceState: ({ saved }: { saved: { json: Buffer } }) => ({
      state: pack(fromSaved(fields, parseSaved(saved.json.toString()))),
    }),
    async ReadResource({ value }: Subject) {
      const prior = unpack(value);
      const state = prior && (await kind.readState(known(), prior['id'] as string));
      return { state: pack(state === null ? null : { ...prior, state }) };
    },
    ImportResourceState() {
      throw new TrustMonitorError('config.invalid', `${name} cannot be imported`, {
        hint: 'The server shows a token only once. Let Terraform create a new one.',
      });
    },
    PlanResourceChange: ({ prior, config }: Change) => plan(type, unpack(prior), unpack(config)),
    async ApplyResourceChange(change: Change) {
      const [prior, planned] = [unpack(change.prior), unpack(change.planned)];
      if (planned === null) {
        await kind.revoke(known(), prior?.['id'] as string);
        return { state: pack(null) };
      }
      const { created, warnings } = await kind.create(known(), toInput(fields, planned));
      const outputs = toWire(fields.filter(isOutput), { state: 'active', ...created });
      return { state: pack({ ...planned, ...outputs }), diagnostics: warnings };
    },
  };
}

const isOutput = ({ use }: Field): boolean => use === 'output';

function plan({ kind, fields }: TokenType, prior: Wire | null, config: Wire | null) {
  if (config === null) return { state: pack(null) };
  const isKept =
    prior !== null &&
    prior['state'] !== kind.spentState &&
    isDeepStrictEqual(toInput(fields, prior), toInput(fields, config));
  if (isKept) return { state: pack(prior) };
  return {
    state: pack({ ...config, ...mapFields(fields.filter(isOutput), () => UNKNOWN) }),
    replacedBy: prior === null ? [] : [{ steps: [{ name: 'id' }] }],
  };
}
