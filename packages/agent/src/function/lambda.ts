/** The function agent on AWS Lambda, behind a function URL (payload format 2.0). It probes as any agent does. */
import { runCheck } from '@trustmonitor/probes';
import { abstained, unlessCached } from '@trustmonitor/probes/borrowed';
import { checkKindOf, type CheckDefinition, type FunctionSettings } from '@trustmonitor/protocol';
import { claimInDynamo } from './dynamo.ts';
import { createHandler } from './handler.ts';

/** Written above this bundle by `trustmonitor agents function`. */
declare const TM_FUNCTION: FunctionSettings;

interface UrlEvent {
  readonly requestContext?: { readonly http?: { readonly method?: string } };
  readonly body?: string;
  readonly isBase64Encoded?: boolean;
}

function whyNot(check: CheckDefinition): string | null {
  const { type, isPushed, program, signedAs, reachesBy } = checkKindOf(check);
  // Lambda has no ICMP and no programs to run, and its file has no clients of databases.
  if (isPushed === true || (program ?? signedAs) !== undefined || reachesBy === 'icmp') {
    return `Lambda cannot run checks of type ${type}`;
  }
  if ('port' in check && check.port === 25) return 'Lambda cannot connect to port 25';
  return check.addresses === 'all' ? 'Lambda cannot reach IPv6 addresses' : null;
}

const handle = createHandler(TM_FUNCTION, async (check, context, own) => {
  const why = whyNot(check);
  if (why !== null) return [abstained(why)];
  return (await runCheck(check, context)).map((attempt) => unlessCached(attempt, own));
});

export async function handler({ requestContext, body = '', isBase64Encoded }: UrlEvent) {
  const text = isBase64Encoded === true ? Buffer.from(body, 'base64').toString() : body;
  const answer = await handle(requestContext?.http?.method ?? '', text, claimInDynamo(process.env));
  return { statusCode: answer.status, headers: { 'content-type': answer.type }, body: answer.body };
}
