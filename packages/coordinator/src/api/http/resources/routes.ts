/** Declares the routes of a resource from its description, so that all follow one contract: see docs/api.md. */
import { PageOf, PageQuery, PatchOf, Slug, Strict } from '@trustmonitor/protocol';
import type { FastifyContextConfig, FastifyRequest } from 'fastify';
import Type, { type TSchema } from 'typebox';
import type { AnyStored } from '../../../platform/resources/index.ts';
import { type TeamRule, reachIn } from '../access/teams.ts';
import type { ApiContext } from '../context.ts';
import { DryRunQuery } from '../dry-run.ts';
import type { Endpoints } from '../endpoints.ts';
import { BY_SLUG, limitOf, pageOf, readCursor } from '../pagination.ts';
import { PreconditionHeaders } from '../preconditions.ts';
import { validatorOf } from '../validate.ts';
import { anyPatch, toInputForm } from '../written.ts';
import { Operations, withArticle } from './operations.ts';
import type { Served } from './served.ts';
import type { Reach } from '../../../platform/teams/index.ts';

interface Listing<Row> {
  readonly teams?: 'filtered';
  /** By id, and only what the caller may see. It may return more than `limit`. */
  readonly select: (after: string, limit: number, reach: Reach) => Promise<readonly Row[]>;
  readonly show: (row: Row, request: FastifyRequest) => unknown;
}

export class ResourceRoutes<Input, Item, Stored extends AnyStored> {
  readonly operations: Operations<Input, Item, Stored>;
  readonly #api: Endpoints;
  readonly #served: Served<Input, Item, Stored>;

  constructor(api: Endpoints, context: ApiContext, served: Served<Input, Item, Stored>) {
    this.operations = new Operations(served, context);
    this.#api = api;
    this.#served = served;
  }

  /** A list with filters of its own is declared by hand. */
  addList<Row extends { readonly definition: { readonly id: string } }>({
    select,
    show,
    ...rule
  }: Listing<Row>): this {
    const { path, plural, scopes, shown } = this.#served.kind;
    this.#api.get(path, {
      ...rule,
      scope: scopes.read,
      summary: `List ${plural}, by id`,
      querystring: PageQuery,
      response: { 200: PageOf(shown) },
      handler: async (request) => {
        const [limit, after] = [
          limitOf(request.query),
          readCursor(request.query.cursor, BY_SLUG.pattern),
        ];
        const page = pageOf(
          await select(after ?? '', limit + 1, reachIn(request)),
          limit,
          (row) => row.definition.id,
        );
        const data: unknown[] = [];
        for (const row of page.data) data.push(await show(row, request));
        return { ...page, data };
      },
    });
    return this;
  }

  addGet(own: { readonly config?: FastifyContextConfig; readonly teams?: TeamRule } = {}): this {
    const { path, one, answer, common } = this.#describe();
    this.#api.get(path, {
      ...common,
      ...own,
      scope: this.#served.kind.scopes.read,
      summary: `Show ${one}`,
      response: { 200: answer },
      handler: (_request, reply) => this.operations.get(reply),
    });
    return this;
  }

  addWrites(): this {
    const [api, { operations }] = [this.#api, this];
    const { kind, storage, config = {}, notes, createQuery, deleteQuery } = this.#served;
    const { path, one, answer, common } = this.#describe();
    const scope = kind.scopes.write;
    const write = {
      scope,
      config,
      querystring: Type.Object(DryRunQuery),
      ...(notes?.write && { description: notes.write }),
    };
    const change = { ...write, ...common, headers: PreconditionHeaders, response: { 200: answer } };
    if (!kind.isSingle) {
      api.post(kind.path, {
        ...write,
        ...(storage.teams && { teams: 'filtered' }),
        summary: `Create ${one}`,
        body: kind.input,
        querystring: Type.Object({ ...createQuery, ...DryRunQuery }),
        preHandler: (request) => operations.identify(request),
        response: { 201: answer },
        handler: (_request, reply) => operations.create(reply),
      });
    }
    api.put(path, {
      ...change,
      summary: `Create or replace ${one}`,
      body: kind.input,
      preValidation: (request) => this.#acceptShown(request),
      handler: (_request, reply) => operations.replace(reply),
    });
    api.patch(path, {
      ...change,
      summary: `Change fields of ${one} (JSON Merge Patch)`,
      body: Type.IsObject(kind.input)
        ? PatchOf(kind.input)
        : Type.Record(Type.String(), Type.Unknown()),
      // The patched result is validated instead, so that errors point into it.
      validatorCompiler: ({ schema, httpPart }) =>
        httpPart === 'body' ? anyPatch : validatorOf(schema as TSchema, httpPart),
      handler: (_request, reply) => operations.patch(reply),
    });
    if (storage.remove === undefined) return this;
    api.delete(path, {
      ...common,
      ...(notes?.delete && { description: notes.delete }),
      scope,
      config,
      summary: `Delete ${one}`,
      querystring: Type.Object({ ...deleteQuery, ...DryRunQuery }),
      headers: PreconditionHeaders,
      review: (request) => operations.reviewDeletion(request),
      handler: (request) => operations.delete(request),
    });
    return this;
  }

  #describe() {
    const { kind, storage, answer = kind.shown, guard } = this.#served;
    const path = kind.isSingle ? kind.path : `${kind.path}/:id`;
    const teams: TeamRule | undefined =
      guard ?? (storage.teams && ((request) => this.operations.guard(request)));
    const common = {
      ...(teams && { teams }),
      ...(path.includes(':id') && { params: Strict({ id: Slug }) }),
    };
    return {
      path,
      answer,
      common,
      one: kind.isSingle ? `the ${kind.singular}` : withArticle(kind.singular),
    };
  }

  /** A PUT takes what a GET returns, and the id from its path. */
  async #acceptShown(request: Pick<FastifyRequest, 'body' | 'params'>): Promise<void> {
    const { kind, complete } = this.#served;
    const load = async () => (await this.operations.select(request))?.definition;
    const named = kind.isSingle ? {} : (request.params as object);
    request.body = await toInputForm(request.body, named, { ...kind, complete, load });
  }
}

/** A `select` for a kind that has so few that all are read. */
export const amongAll =
  <Row extends { readonly definition: { readonly id: string } }>(
    selectAll: () => Promise<readonly Row[]>,
  ) =>
  async (after: string): Promise<Row[]> =>
    (await selectAll())
      .filter(({ definition }) => definition.id > after)
      .toSorted((a, b) => (a.definition.id < b.definition.id ? -1 : 1));
