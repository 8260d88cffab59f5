/** Signed documents and their containers. */
export * from './batch.ts';
export * from './bundle.ts';
export * from './continuity.ts';
export * from './envelope.ts';
export { hasFieldSince5, hasSettingSince7 } from '../evidence-formats.ts';
export * from './gate.ts';
export * from './join.ts';
export * from './keyring.ts';
export * from './corrections.ts';
export * from './maintenance.ts';
export * from './incident-record.ts';
export * from './report-file.ts';
export { STATEMENT_TYPE } from './statement.ts';
export * from './rule.ts';
export * from './uptime.ts';
export * from './signed-rings.ts';
