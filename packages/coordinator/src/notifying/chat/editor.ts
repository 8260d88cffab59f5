/**
 * Edits chat messages until they show the state of their alerts. It compares, and does not follow the notifications:
 * a route may send no recovery, and an acknowledgement may end without a message. A failed edit delays no page.
 */
import type { Delivery } from '@trustmonitor/channels';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Logger } from 'pino';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { isOpen } from '../alerts/alert.ts';
import { findAlertId } from '../alerts/kinds.ts';
import { keepWithin } from '../alerts/rights.ts';
import { unsealChannel } from '../../recipients/channels/channels.ts';
import {
  deletePost,
  hasUnsettledPosts,
  markCompared,
  postponeEdits,
  selectChangedPosts,
  type ChangedPost,
} from '../../recipients/channels/chat-posts-table.ts';
import { selectFormers } from '../../recipients/channels/former-table.ts';
import { selectOutboxRow } from '../../recipients/channels/outbox-table.ts';
import { deliver, type Message } from '../../recipients/channels/registry.ts';
import { vapidKeysOf } from '../../recipients/channels/vapid.ts';
import { findAddressee, reachToAnswer, type Addressee } from '../delivery/addressee.ts';
import { listActs, writeButtons } from '../delivery/chat-buttons.ts';
import { digestLook, findLook, markResolved, type Look } from '../delivery/chat-look.ts';
import { namePlace } from '../delivery/chat-thread.ts';
import { loadAnswerable, type ToldDeps } from '../delivery/told-alerts.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { writeAckUrl } from '../delivery/personal-message.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';

const EVERY_MS = 5_000;
/** Telegram allows 20 messages a minute in a group, and Slack about 50 edits. */
const PACE_MS = 3_000;
const EDIT_TIMEOUT_MS = 15_000;
const MAX_COMPARED = 20;
const RETRY_SECONDS = { soon: 15, unconfirmed: 15, slowly: 300 };

interface Deps extends ToldDeps {
  readonly secretBox: SecretBox;
  readonly clock: () => number;
  readonly apiUrl: string;
  readonly log: Logger;
}

export class ChatEditor extends BackgroundJob<Deps> {
  protected readonly plan = { name: 'edit-chat-messages', everyMs: EVERY_MS };

  async run(): Promise<number> {
    const { database } = this.deps;
    if (!(await hasUnsettledPosts(database))) return EVERY_MS;
    const changed = await selectChangedPosts(database, MAX_COMPARED);
    const channels = [...Map.groupBy(changed, ({ channel }) => channel).values()];
    await Promise.all(channels.map((posts) => this.#editFirstOutdated(posts)));
    return changed.length === 0 ? EVERY_MS : PACE_MS;
  }

  async #editFirstOutdated(posts: readonly ChangedPost[]): Promise<void> {
    for (const post of posts) {
      const hasAsked = await this.#compare(post).catch((error: unknown) => {
        if (!this.isStopping) this.fail(error);
        return this.isStopping;
      });
      if (hasAsked) return;
    }
  }

  /** Returns whether it has asked the service. */
  async #compare(post: ChangedPost): Promise<boolean> {
    const { database, stored } = this.deps;
    const row = await selectOutboxRow(database, post.message);
    const addressee = await this.#findAddressee(post);
    if (row === null || addressee === null) {
      await deletePost(database, post.message);
      return false;
    }
    const alerts = await loadAnswerable(this.deps, row, addressee);
    const acts = listActs(addressee.stored.definition, alerts, this.deps.clock());
    const reach = await reachToAnswer(database, addressee);
    const ids = Object.values(post.parts).flatMap((part) => findAlertId(part) ?? []);
    const shown =
      reach === null ? [] : await keepWithin(stored, await stored.find('id', ids), reach);
    const look = findLook(post, [...alerts, ...shown], acts);
    const isSettled = look.resolved === look.open && !alerts.some(isOpen);
    const compared = { look: digestLook(look), isSettled };
    const delivery = compared.look === post.look ? null : await this.#edit(post, addressee, look);
    if (delivery === null || delivery.ok) await markCompared(database, post, compared);
    else if (!this.isStopping) await this.#noteFailure(post, delivery);
    return delivery !== null;
  }

  /** The channel, or what it was before it was deleted or pointed elsewhere. */
  async #findAddressee({ channel, place }: ChangedPost): Promise<Addressee | null> {
    const { database } = this.deps;
    const present = await findAddressee(database, channel);
    if (present !== null && namePlace(present.stored.definition) === place) return present;
    const address = (await selectFormers(database)).findLast(
      ({ channel: id, stored }) =>
        id === channel && stored && namePlace(stored.definition) === place,
    )?.address;
    return address ? findAddressee(database, address) : null;
  }

  async #edit(post: ChangedPost, to: Addressee, look: Look): Promise<Delivery> {
    const { database, secretBox, clock } = this.deps;
    const { person } = to;
    const stored = inheritWording(to.stored, await selectRouting(database));
    const url = look.acts.includes('acknowledge') && writeAckUrl(this.deps, post.message);
    const message: Message = {
      id: post.message,
      createdAt: new Date(clock()),
      payload: { ...look.payload, ...(url && person && { acknowledgeUrl: url }) },
      ...(url && !person && { ackPageUrl: url }),
      buttons: writeButtons(secretBox, post.message, look.acts),
      replaces: post.reference,
      revise: (story) => markResolved(story, look),
    };
    const signal = timeLimit(EDIT_TIMEOUT_MS, this.stopSignal);
    const sending = { signal, vapid: vapidKeysOf(secretBox), nowMs: clock(), stored };
    return deliver(unsealChannel(stored, secretBox), message, sending);
  }

  async #noteFailure(post: ChangedPost, failure: Delivery & { ok: false }): Promise<void> {
    const { database, log } = this.deps;
    const { channel, message } = post;
    const { retry, retryAfterSeconds, error } = failure;
    log.warn({ channel, message, error }, 'chat message not edited');
    // Somebody has deleted it. The alert's next message begins a new thread.
    if (retry === 'never') return deletePost(database, message);
    const which = retry === 'slowly' ? { channel, message } : { channel };
    await postponeEdits(database, which, retryAfterSeconds ?? RETRY_SECONDS[retry]);
  }
}
