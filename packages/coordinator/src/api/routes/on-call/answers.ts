/** Where Twilio posts the key that was pressed in a call, and Pushover that its button was. */
import { isSignedByTwilio, readKey, writeKeyPrompt, writeLastWords } from '@trustmonitor/channels';
import { Strict, TrustMonitorError } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { unsealChannel } from '../../../recipients/channels/channels.ts';
import { hurryQuestion } from '../../../recipients/channels/questions-table.ts';
import { closeReceipt } from '../../../recipients/channels/receipts-table.ts';
import { findLinked, inStoreOf } from '../../../notifying/delivery/ack-link.ts';
import { ANSWER_PURPOSE, writeAnswerUrl } from '../../../notifying/delivery/answer-ways.ts';
import { takeAnswer } from '../../../notifying/delivery/take-answer.ts';
import { found } from '../../../platform/runtime/input-errors.ts';
import { claimedId, isSigned } from '../../../platform/runtime/signed-id.ts';
import { FORM_BODY } from '../../http/body/rules.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { openAlertStores } from '../answer-alerts.ts';

/** Twilio ends a call after 15 s without a response, and a storm can take longer. */
const RESPOND_WITHIN_MS = 10_000;

const options = {
  config: { ...PUBLIC_PAGE.config, body: FORM_BODY },
  schema: { hide: true, params: Strict({ secret: Type.String() }) },
};
type Posted = { Params: { secret: string }; Body: string | undefined };

export function answerRoutes(app: Router, context: ApiContext): void {
  void app.register((scope, _options, done) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, parsed) =>
      parsed(null, body),
    );
    scope.post<Posted>('/answers/twilio/:secret', options, async (request, reply) => {
      const twiml = await takeKey(request, context);
      return reply.type('text/xml; charset=utf-8').send(twiml);
    });
    // Pushover signs nothing, so its callback only makes the server ask for the receipt now.
    scope.post<Posted>('/answers/pushover/:secret', options, async (request, reply) => {
      const receipt = new URLSearchParams(request.body).get('receipt') ?? '';
      const id = readMessageId(request, context);
      if (/^\w+$/.test(receipt)) await hurryQuestion(context.database, id, receipt);
      return reply.status(200).send();
    });
    done();
  });
}

function readMessageId({ params: { secret } }: FastifyRequest<Posted>, { secretBox }: ApiContext) {
  return found(
    isSigned(secretBox, ANSWER_PURPOSE, secret) ? claimedId(secret) : null,
    'such message',
  );
}

/** Returns the TwiML with which the call goes on. */
async function takeKey(request: FastifyRequest<Posted>, context: ApiContext): Promise<string> {
  const { database, secretBox, clock, settings } = context;
  const apiUrl = settings.publicUrl;
  const id = readMessageId(request, context);
  const stores = openAlertStores(context);
  const { message, isFromMemory } = await findLinked({ ...context, ...stores }, id);
  const { addressee, alerts } = found(message, 'such message');
  const channel = unsealChannel(addressee.stored, secretBox);
  // The address that Twilio was given, whatever a proxy has made of it.
  const url = writeAnswerUrl({ secretBox, apiUrl }, 'twilio', id);
  const form = new URLSearchParams(request.body);
  const signature = String(request.headers['x-twilio-signature']);
  if (channel.type !== 'twilio' || !isSignedByTwilio(channel.authToken, { url, form, signature })) {
    throw new TrustMonitorError('auth.forbidden', 'the request is not signed by Twilio', {
      hint: "The channel's authToken must be the account's primary auth token.",
    });
  }
  const recipient = form.get('To') ?? '';
  if (!(channel.to ?? []).includes(recipient))
    return writeLastWords('This number is no longer notified.');
  const act = readKey(form.get('Digits'));
  if (act === null) return writeKeyPrompt('That key does nothing.', url);
  const origin = { address: request.address, requestId: request.id };
  // A key proves a person, even if Twilio took their voice for a mailbox.
  if (!isFromMemory)
    await closeReceipt(database, { message: id, recipient }, { isLost: false, note: null });
  const answer = { act, atMs: clock(), addressee, recipient, origin };
  const taking = inStoreOf(stores, { alerts, isFromMemory }, (store) =>
    takeAnswer(store, alerts, answer),
  );
  const { words, isStillAsked } = await within(RESPOND_WITHIN_MS, taking, () => {
    taking.catch((err: unknown) => request.log.error({ err }, 'cannot take the key of a call'));
    return { words: 'Your answer is being applied.', isStillAsked: undefined };
  });
  return isStillAsked ? writeKeyPrompt(words, url) : writeLastWords(words);
}
