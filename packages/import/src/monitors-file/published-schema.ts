/** The JSON Schema of a monitors file, for editors and for programs that write such files. */
import {
  MonitorDefaults,
  OwnerName,
  RESOURCE_KINDS,
  Slug,
  StatusPage,
} from '@trustmonitor/protocol';
import { LogoPath } from './logo-files.ts';
import { RegionSet } from './region-sets.ts';
import type { SchemaNode } from './schema-node.ts';
import { API_VERSION } from './sections.ts';

const FiledStatusPage = {
  ...StatusPage,
  properties: {
    ...StatusPage.properties,
    logo: { anyOf: [StatusPage.properties.logo, LogoPath] },
    darkLogo: { anyOf: [StatusPage.properties.darkLogo, LogoPath] },
  },
};

/** Rules that need the completed monitor (quorum, assertions) are left to `validate`. */
export const publishedSchema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'TrustMonitor monitors as code',
  type: 'object',
  additionalProperties: false,
  required: ['apiVersion'],
  properties: {
    apiVersion: { const: API_VERSION },
    owner: { anyOf: [OwnerName, { type: 'null' }] },
    keepOwners: { anyOf: [{ type: 'boolean' }, { type: 'null' }] },
    defaults: { anyOf: [MonitorDefaults, { type: 'null' }] },
    regions: {
      anyOf: [
        {
          type: 'object',
          additionalProperties: false,
          patternProperties: { [(Slug as SchemaNode).pattern ?? '']: RegionSet },
        },
        { type: 'null' },
      ],
    },
    ...Object.fromEntries(
      RESOURCE_KINDS.map(({ section, input, isSingle }) => [
        section,
        { anyOf: [isSingle ? input : { type: 'array', items: input }, { type: 'null' }] },
      ]),
    ),
    statusPages: { anyOf: [{ type: 'array', items: FiledStatusPage }, { type: 'null' }] },
  },
};
