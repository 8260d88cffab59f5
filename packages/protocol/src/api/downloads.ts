/** The tools that a server hands out. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Sha256Hex, Strict } from '../schema.ts';

const Download = Strict({
  id: Type.Enum([
    'cli',
    'verifier',
    'agent',
    'terraform',
    'typescript',
    'python',
    'go',
    'chart',
    'monitoring',
  ]),
  file: Type.String(),
  url: Type.String(),
  bytes: Count,
  sha256: Sha256Hex,
  command: Nullable(
    Type.String({
      description: 'The line that installs it. Null for the agent, whose line has a join token.',
    }),
  ),
});

export const DownloadsResource = Strict({
  version: Type.String({ description: 'The version of the server, and so of each download.' }),
  downloads: Type.Array(Download),
});
export type DownloadsResource = Static<typeof DownloadsResource>;
