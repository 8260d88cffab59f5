/** Keeps docs/evidence.schema.json in sync with the code. `TM_UPDATE_DOCS=1` writes it. */
import {
  Batch,
  Bundle,
  CheckDefinition,
  Envelope,
  IncidentStatement,
  KeyRing,
  MaintenanceStatement,
  ReportFile,
  ResultV1,
  ResultV2,
  RootFile,
  RuleStatement,
  UptimeStatement,
} from '@trustmonitor/protocol';
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const FILE = new URL('../../../docs/evidence.schema.json', import.meta.url);
const NAMED = {
  Batch,
  Bundle,
  CheckDefinition,
  Envelope,
  IncidentStatement,
  KeyRing,
  MaintenanceStatement,
  ReportFile,
  Result: { anyOf: [ResultV1, ResultV2] },
  RootFile,
  RuleStatement,
  UptimeStatement,
};
/** Where each schema is written out, by its text. */
const places = new Map(
  Object.entries(NAMED).map(([name, schema]) => [JSON.stringify(schema), `#/$defs/${name}`]),
);
/** Shorter ones are easier to read in place. */
const REFERENCED_FROM_CHARS = 250;
/** Annotations, which do not affect validation. */
const ANNOTATION = /^(description|title|default|examples|.*[eE]rrorMessage)$/;

/** Without annotations, and with references in place of repetitions. */
function published(value: unknown, at: string): unknown {
  if (Array.isArray(value)) return value.map((item, i) => published(item, `${at}/${i}`));
  if (typeof value !== 'object' || value === null) return value;
  const isSchema = !/\/(properties|patternProperties)$/.test(at);
  const text = JSON.stringify(value);
  if (isSchema && text.length >= REFERENCED_FROM_CHARS && !at.includes('/patternProperties/')) {
    const first = places.get(text) ?? at;
    if (first !== at) return { $ref: first };
    places.set(text, at);
  }
  const fields = Object.entries(value).filter(([name]) => !isSchema || !ANNOTATION.test(name));
  return Object.fromEntries(
    fields.map(([name, inner]) => [name, published(inner, `${at}/${name}`)]),
  );
}

it('docs/evidence.schema.json has the schemas that the verifier applies (TM_UPDATE_DOCS=1 writes it)', () => {
  const expected = {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $defs: published(NAMED, '#/$defs'),
  };
  if (process.env['TM_UPDATE_DOCS'] === '1') writeFileSync(FILE, JSON.stringify(expected));
  expect(JSON.parse(readFileSync(FILE, 'utf8'))).toEqual(expected);
});
