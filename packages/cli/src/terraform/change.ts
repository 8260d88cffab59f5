/**
 * Writes and destroys one resource.
 *
 * A resource is applied as a monitors file with one entry, and the server's plan of that file shows drift. So the
 * provider needs to know no defaults and compare no secrets. The routing, teams and people use their own routes
 * (`kinds/`).
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { isUnknown, type Wire } from './cty.ts';
import { describeError, warn } from './diagnostics.ts';
import { awaitAgents } from './kinds/region.ts';
import { SEVERITY, type Diagnostic } from './messages.ts';
import { isOthers, requireOwn } from './owners.ts';
import { refuseId, refuseTaken } from './plan.ts';
import { readIssued, refresh } from './read.ts';
import type { ResourceType } from './resource-types.ts';
import { isObjection, type Session } from './session.ts';
import { toInput } from './values.ts';

interface Outcome {
  readonly state: Wire | null;
  readonly diagnostics?: readonly Diagnostic[];
}

/** `prior` is null for a new one. */
export async function writeResource(
  session: Session,
  type: ResourceType,
  planned: Wire,
  prior: Wire | null,
): Promise<Outcome> {
  const { kind, fields } = type;
  const [id, input] = [planned['id'] as string, toInput(fields, planned)];
  const isOwnerKnown = typeof planned['owner'] === 'string';
  const owner = isOwnerKnown ? (planned['owner'] as string) : session.owner;
  const change = await awaitAgents(session, input, () => kind.compare(session, input, id));
  const state: Wire =
    kind.hasOwner && !isOwnerKnown ? { ...planned, owner, applied_as: owner } : planned;
  if (change === null) {
    const past = warn(`${kind.singular} ${id} is in the past`, 'It has no effect.');
    return { state, diagnostics: [past] };
  }
  if (change.id !== id)
    throw refuseId(`the server takes ${id} for ${change.id}. Choose an id without a number.`);
  if (prior !== null) requireOwn(session, kind, prior, change.owner);
  else if (change.action !== 'create' && change.isVacant !== true) {
    // An id that was unknown at the plan may be one that this run deletes.
    const entry = session.run.entry(kind.name, id);
    if (!(await session.run.waitFor(() => entry.isRemoved))) throw refuseTaken(type, id);
  }
  const isDone = change.action === 'unchanged' && !kind.hasOwner && prior !== null;
  const { warnings, issued } = isDone
    ? { warnings: [], issued: undefined }
    : await kind.write(session, { id, input, owner, previousOwner: change.owner });
  const outcome = { state, diagnostics: warnings };
  if (!Object.values(state).some(isUnknown)) return outcome;
  const withIssued = (shown: object | null | undefined) => ({
    ...state,
    ...readIssued(type, shown),
  });
  try {
    const shown = kind.showsIssued?.(input) ? (await kind.show(session, id))?.shown : issued;
    return { ...outcome, state: withIssued(shown) };
  } catch (error) {
    // It exists now, so the state must have it. An error would make the next run replace it.
    const unread = describeError(fields, error).map((one) => ({
      ...one,
      severity: SEVERITY.warning,
    }));
    return { ...outcome, state: withIssued(null), diagnostics: [...warnings, ...unread] };
  }
}

export async function destroyResource(
  session: Session,
  type: ResourceType,
  prior: Wire,
): Promise<Outcome> {
  const [{ kind }, id] = [type, prior['id'] as string];
  // A saved plan may be older than a change of owner.
  const owner = kind.hasOwner ? (await refresh(session, type, prior))?.['owner'] : null;
  if (isOthers(session, prior, owner)) {
    const detail = `It belongs to the owner "${owner}", so it was only removed from the state.`;
    return { state: null, diagnostics: [warn(`${kind.singular} ${id} was not deleted`, detail)] };
  }
  const { run } = session;
  const { removals } = run;
  try {
    const diagnostics = await kind.remove(session, id, typeof owner === 'string' ? owner : null);
    run.entry(kind.name, id).isRemoved = true;
    run.removals += 1;
    return { state: null, diagnostics };
  } catch (cause) {
    if (!isObjection(cause)) throw cause;
    // A client's selector takes monitors without a reference, so Terraform may destroy those only later.
    if (cause.code === 'client.in_use' && (await run.waitFor(() => run.removals > removals)))
      return destroyResource(session, type, prior);
    const hint =
      'Terraform deletes before it updates. Remove the references and apply, then remove this resource.';
    throw new TrustMonitorError(cause.code, cause.message, { hint, cause });
  }
}
