/** What the routes of a resource do: one transaction each, with the request's preconditions checked under its locks. */
import {
  TrustMonitorError,
  inputParserOf,
  type Parser,
  type ActReview,
} from '@trustmonitor/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { changeSigned } from '../../../alerting/incidents/signed-change.ts';
import {
  removeOne,
  selectOne,
  writeOne,
  type AnyStored,
  type Run,
} from '../../../platform/resources/index.ts';
import { notFound, requireSameId } from '../../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { takenId } from '../../../platform/teams/index.ts';
import { requireScope } from '../access/auth.ts';
import { outOfReach, reachIn } from '../access/teams.ts';
import type { ApiContext } from '../context.ts';
import { isDryRun } from '../dry-run.ts';
import { etagOfState, requireCondition, requireUnchanged } from '../preconditions.ts';
import { patchInput } from '../written.ts';
import { describeSingleRun } from './run.ts';
import type { Served, Writer } from './served.ts';
import { describeAct, warnOfNextApply } from '../../../platform/runtime/describe-act.ts';

type Fields = Readonly<Record<string, unknown>>;

export class Operations<Input, Item, Stored extends AnyStored> {
  readonly #served: Served<Input, Item, Stored>;
  readonly #context: ApiContext;
  readonly #parser: Parser<unknown>;

  constructor(served: Served<Input, Item, Stored>, context: ApiContext) {
    this.#served = served;
    this.#context = context;
    this.#parser = inputParserOf(served.kind.input);
  }

  select(request: Pick<FastifyRequest, 'params'>): Promise<Stored | null> {
    return selectOne(this.#context.database, this.#served.storage, this.#idIn(request));
  }

  /** Another team's is answered like one that does not exist. Only a PUT, which would create it, learns that it is taken. */
  async guard(request: FastifyRequest): Promise<void> {
    const [id, stored] = [this.#idIn(request), await this.select(request)];
    if (request.method === 'PUT') this.#requireOwn(request, id, stored);
    else if (stored === null || !this.#isOwn(request, stored))
      throw outOfReach(this.#served.kind.singular, id);
  }

  async get(reply: FastifyReply): Promise<unknown> {
    const { request } = reply;
    return this.#send(reply, this.#require(request, await this.select(request)));
  }

  /** Before the handler, because the review of a write needs its id. */
  async identify(request: FastifyRequest): Promise<void> {
    request.body = (await this.#served.identify?.(request.body as Input, request)) ?? request.body;
  }

  async create(reply: FastifyReply): Promise<unknown> {
    const [{ request }, served] = [reply, this.#served];
    const given = served.storage.prepare(request.body as Input, this.#runOf(request));
    const item = (await served.completeNew?.(given, request)) ?? given;
    const id = served.storage.idOf(item);
    const path = `${served.kind.path}/${id}`;
    const shown = await this.#write(reply, id, (stored) => {
      if (stored === null) return item;
      const { singular } = served.kind;
      throw new TrustMonitorError(
        served.existsCode ?? 'resource.exists',
        `there is ${withArticle(singular)} ${id} already`,
        {
          where: '/id',
          hint: `Edit that ${singular}, or choose another id.`,
        },
      );
    });
    reply.status(201).header('location', path);
    return shown;
  }

  replace(reply: FastifyReply): Promise<unknown> {
    const { request } = reply;
    return this.#write(reply, this.#idIn(request), (stored) => {
      const item = this.#prepare(request, request.body, stored);
      this.#requireChangeable(request, stored);
      return item;
    });
  }

  patch(reply: FastifyReply): Promise<unknown> {
    const [{ request }, served] = [reply, this.#served];
    requireCondition(request.headers);
    return this.#write(reply, this.#idIn(request), (found) => {
      const stored = this.#require(request, found);
      this.#requireChangeable(request, stored);
      if (served.patch) return served.patch(stored, request.body as Fields);
      const input = patchInput(served.kind.written(stored.definition), request.body);
      return this.#prepare(
        request,
        this.#parser.parse(input, `the ${served.kind.singular}`),
        stored,
      );
    });
  }

  async delete(request: FastifyRequest): Promise<void> {
    const [id, served] = [this.#idIn(request), this.#served];
    const check = (found: Stored | null): Stored => {
      const stored = this.#require(request, found);
      this.#requireChangeable(request, stored);
      return stored;
    };
    const isRecipient = served.kind.ownership === 'shared';
    await this.#transaction(request, (tx, by) =>
      removeOne(tx, served.storage, { id, run: this.#runOf(request), by, check, isRecipient }),
    );
    if (!isDryRun(request)) await served.onChanged?.(id, null);
  }

  async reviewDeletion(request: FastifyRequest): Promise<ActReview> {
    const [served, stored] = [this.#served, this.#require(request, await this.select(request))];
    const { title, name = title } = stored.definition as { name?: string; title?: string };
    return describeAct('Delete', served.kind.singular, name ?? this.#idIn(request), [
      ...((await served.reviewDeletion?.(stored, request)) ?? []),
      warnOfNextApply([stored]),
    ]);
  }

  /** A dry run is shown from its transaction, and has no ETag because that version will never exist. */
  async #write(
    reply: FastifyReply,
    id: string,
    make: (stored: Stored | null) => Item,
  ): Promise<unknown> {
    const [{ request }, served] = [reply, this.#served];
    const prepare = (stored: Stored | null): Item => {
      this.#requireOwn(request, id, stored);
      return make(stored);
    };
    const { stored, preview } = await this.#transaction(request, async (tx, by) => {
      await writeOne(tx, served.storage, { id, run: this.#runOf(request), by, prepare });
      const written = this.#require(request, await selectOne(tx, served.storage, id));
      return {
        stored: written,
        preview: isDryRun(request) && (await served.show(written, request, tx)),
      };
    });
    if (isDryRun(request)) return preview;
    await served.onChanged?.(id, stored);
    // The commit does more, such as closing a paused monitor's incident.
    const now = await selectOne(this.#context.database, served.storage, id);
    return this.#send(reply, now && this.#etagOf(now) === this.#etagOf(stored) ? now : stored);
  }

  #transaction<T>(
    request: FastifyRequest,
    work: (tx: Queryable, by: Writer) => Promise<T>,
  ): Promise<T> {
    const apiUrl = this.#context.settings.publicUrl;
    return changeSigned(this.#context, request.actor, (tx, change) =>
      work(tx, { ...change, apiUrl, requireScope: (scope) => requireScope(request, scope) }),
    );
  }

  #prepare(request: FastifyRequest, input: unknown, stored: Stored | null): Item {
    const [id, served] = [this.#idIn(request), this.#served];
    requireSameId((input as { id?: string }).id, id);
    const named = (served.kind.isSingle ? input : { ...(input as Fields), id }) as Input;
    return (
      served.prepare?.(named, id, stored) ?? served.storage.prepare(named, this.#runOf(request))
    );
  }

  #requireChangeable(request: FastifyRequest, stored: Stored | null): void {
    requireUnchanged(request.headers, stored && this.#etagOf(stored), this.#idIn(request));
    if (stored !== null) this.#served.requireChangeable?.(stored, request);
  }

  #requireOwn(request: FastifyRequest, id: string, stored: Stored | null): void {
    if (stored !== null && !this.#isOwn(request, stored))
      throw this.#served.taken?.(id, request) ?? takenId(id);
  }

  #isOwn(request: FastifyRequest, stored: Stored): boolean {
    const { teams } = this.#served.storage;
    return teams === undefined || reachIn(request).has(teams.readClaim(stored));
  }

  #require(request: FastifyRequest, stored: Stored | null): Stored {
    if (stored !== null) return stored;
    const [id, { singular }] = [this.#idIn(request), this.#served.kind];
    throw this.#served.missing?.(id) ?? notFound(`${singular} ${id}`);
  }

  #send(reply: FastifyReply, stored: Stored): unknown {
    reply.header('etag', this.#etagOf(stored));
    return this.#served.show(stored, reply.request, this.#context.database);
  }

  #etagOf(stored: Stored): string {
    return this.#served.etagOf?.(stored) ?? etagOfState(stored.definition);
  }

  #idIn({ params }: Pick<FastifyRequest, 'params'>): string {
    return (params as { id?: string }).id ?? this.#served.kind.singular;
  }

  #runOf(request: FastifyRequest): Run {
    return describeSingleRun(request, this.#context);
  }
}

export const withArticle = (noun: string): string =>
  `${/^(?:[aeiou]|SL)/.test(noun) ? 'an' : 'a'} ${noun}`;
