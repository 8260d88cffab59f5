/** One importer per tool: files or rows in, the contents of a monitors file out. */
export type { Imported, Note, SourceText } from './draft.ts';
export { importGatus } from './gatus/gatus.ts';
export { readKumaBackup } from './kuma/backup.ts';
export { importKuma, type KumaSource } from './kuma/kuma.ts';
export { kumaSecrets, type SecretLookup } from './kuma/secrets.ts';
export { readKumaTables } from './kuma/tables.ts';
export { importBlackbox } from './blackbox/blackbox.ts';
export { importBetterStack } from './hosted/better-stack.ts';
export { importCheckly } from './hosted/checkly.ts';
export { importUptimeRobot } from './hosted/uptime-robot.ts';
export { importHar } from './requests/har.ts';
export { importHttpFile } from './requests/http-file.ts';
export { importOpenApi } from './requests/openapi.ts';
export { importPostman } from './requests/postman.ts';
