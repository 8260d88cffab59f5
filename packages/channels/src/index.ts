export {
  failedDelivery,
  TEST_BUTTON,
  type Act,
  type AnswerWays,
  type Arrival,
  type Attempt,
  type Button,
  type ChatPost,
  type Delivery,
  type FailedDelivery,
  type Message,
  type Outgoing,
  type Question,
  type Receipt,
  type SentPost,
  type VapidKeys,
  type Wait,
} from './channel.ts';
export type { ChatChannel, ChatUser, Click, ClickReply, Listening } from './chat/connection.ts';
export { identifyConnection, isInteractive, listenForClicks, takesClicks } from './chat/listen.ts';
export { SLOW_MS } from './deadlines.ts';
export { exchange, NoAnswer } from './exchange.ts';
export { renderMail, renderText, type Letter, type Passage, type Section } from './letter.ts';
export {
  askAnswer,
  askArrival,
  confirmAnswer,
  withdrawQuestion,
  deliver,
  whyUnreachable,
} from './registry.ts';
export {
  blameRecipient,
  classifyRefusal,
  findLimitPeriod,
  type LimitPeriod,
  type MailFault,
} from './smtp-refusals.ts';
export { submitMail } from './smtp.ts';
export { parse as parseLiquid, type Template } from './liquid.ts';
export {
  isRecovery,
  listAllFacts,
  markOf,
  pagesIn,
  type Fact,
  type Link,
  type Story,
} from './story.ts';
export { readAlertmanagerKey } from './senders/alertmanager.ts';
export {
  isSignedByTwilio,
  readKey,
  writeKeyPrompt,
  writeLastWords,
} from './senders/twilio-answers.ts';
export { checkTemplate } from './senders/template.ts';
export { cut, cutBytes, errorText, escapeHtml, escapeTags, linesOf, oneLine } from './text.ts';
