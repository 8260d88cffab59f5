/** A connection for commands that take something away, or can change who is notified. */
import { TrustMonitorError, isTrustMonitorError, sendReviewed } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { isConfirmed, isInteractive } from './input/confirm.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { ApiClient } from '@trustmonitor/cli-base/api/client';
import { locateApi, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { transportTo, type Transport } from '@trustmonitor/cli-base/api/transport';

/** A person is asked first, in the server's words. A script's write goes through, with a warning. */
export async function connectToChange(
  options: ApiOptions,
  { settings, terminal }: Pick<Context, 'settings' | 'terminal'>,
): Promise<ApiClient> {
  const location = await locateApi(options, settings);
  return new ApiClient(location, askingFirst(transportTo(location), terminal));
}

function askingFirst(send: Transport, terminal: Terminal): Transport {
  const warn = (text: string) =>
    terminal.say(terminal.paintStderr('yellow', printable(`Warning: ${text}`)));
  return (request) => {
    const asksFirst = isInteractive(terminal) && request.query?.['dryRun'] === undefined;
    return sendReviewed({
      request: () => send({ ...request, onGaps: warn, asksFirst }),
      findReview: (error) => {
        if (!isTrustMonitorError(error)) return undefined;
        return error.code === 'gap.opened' ? describeGaps(error) : error.review;
      },
      agree: async ({ question, consequences }, error) => {
        terminal.say('After this change:');
        for (const sentence of consequences) terminal.say(printable(`  ${sentence}`));
        if (await isConfirmed(terminal, printable(question))) return;
        const code = isTrustMonitorError(error, 'gap.opened') ? 'gap.opened' : 'review.required';
        throw new TrustMonitorError(code, 'nothing was changed');
      },
      confirm: () => send({ ...request, confirmsGaps: true }),
    });
  };
}

const describeGaps = ({ fields }: TrustMonitorError) => ({
  question: 'Make the change anyway?',
  action: 'Change anyway',
  consequences: fields.map(({ detail }) => `${detail}.`),
});
