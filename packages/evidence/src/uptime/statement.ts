/** Signs and parses uptime statements. */
import { UptimeStatement } from '@trustmonitor/protocol';
import type { Sha256 } from '../digest.ts';
import type { Signer } from '../ed25519/types.ts';
import { statementParser, signStatement, type Signed } from '../record/statement.ts';

export const parseUptimeStatement = statementParser(UptimeStatement, 'the report');

export const signUptime: (statement: UptimeStatement, signer: Signer, hash?: Sha256) => Signed =
  signStatement;
