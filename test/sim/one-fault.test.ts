/** One fault is one page, and hides nothing: drawn nights, with and without incident groups. */
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { Rng } from './kernel/rng.ts';
import { drawNight, MINUTE, type Outage } from './night/draw.ts';
import { liveNight, PAGES, type Heard } from './night/live.ts';

const SEEDS = listSeeds(isLongRun ? 1_000 : 25);

const isPage = ({ step }: Heard): boolean => step === 'opened' || step === 'escalated';

function listFaults(outages: readonly Outage[]) {
  return [...new Set(outages.map(({ fault }) => fault))].map((fault) => {
    const members = outages.filter((one) => one.fault === fault);
    const keys = new Set(members.map(({ facts }) => facts.key));
    return {
      endMs: Math.min(...members.map(({ resolvedAtMs }) => resolvedAtMs)),
      select: (heard: readonly Heard[], channel: string) =>
        heard.filter((one) => one.channel === channel && keys.has(one.alert)),
    };
  });
}

function expectOnePage(outages: readonly Outage[]): void {
  const [{ heard }, { heard: alone }] = [
    liveNight(outages),
    liveNight(outages, { hasGroups: false }),
  ];
  for (const { select, endMs } of listFaults(outages)) {
    for (const [person, steps] of PAGES) {
      const [pages = [], before = []] = [heard, alone].map((all) =>
        select(all, person).filter((one) => isPage(one) && one.atMs < endMs),
      );
      // A dependency may hold all of a person's monitors.
      expect(pages.length, person).toBe(before.length === 0 ? 0 : steps);
      expect(pages[0]?.atMs ?? 0, person).toBeLessThanOrEqual(before[0]?.atMs ?? 0);
      const ends = select(heard, person).filter(({ step }) => step === 'resolved');
      expect(new Set(ends.map(({ atMs }) => atMs)).size, person).toBeLessThanOrEqual(1);
      const recovered = outages.filter(({ resolvedAtMs }) => resolvedAtMs < Infinity);
      for (const { alert } of pages.filter((one) =>
        recovered.some(({ facts }) => facts.key === one.alert),
      ))
        expect(
          ends.map((one) => one.alert),
          person,
        ).toContain(alert);
    }
    const [hooked, before] = [heard, alone].map((all) =>
      select(all, 'webhook').map(({ alert, step, atMs }) => [alert, step, atMs]),
    );
    expect(hooked).toEqual(before);
  }
}

test.each(SEEDS)(
  'a fault rings each person once for a step, and no later than without groups: seed %i',
  (seed) => {
    expectOnePage(drawNight(new Rng(seed, 'night')));
  },
);

test('the same with many monitors', () => {
  expectOnePage(drawNight(new Rng(3, 'night'), isLongRun ? 1_000 : 150));
});

test.each(SEEDS)(
  'an acknowledgement covers one fault of one team, until that fault ends: seed %i',
  (seed) => {
    const rng = new Rng(seed, 'night');
    const outages = drawNight(rng);
    const answer = { by: 'shop-first', afterMs: rng.below(2 * MINUTE) };
    const [{ heard, acknowledged }, unanswered] = [
      liveNight(outages, { answer }),
      liveNight(outages),
    ];
    const { fault } = outages.find(({ facts }) => facts.key === acknowledged[0]) ?? {};
    // A dependency may have held all of the team's pages. Then its first is for an outage that has outlasted the fault.
    const firstMs = heard.find(({ channel }) => channel === answer.by)?.atMs ?? 0;
    const isAfterFault = fault !== undefined && firstMs > listFaults(outages)[fault]!.endMs;
    const covered = outages
      .filter((one) => one.fault === fault && one.facts.monitor?.labels['team'] === 'shop')
      .filter(({ resolvedAtMs }) => !isAfterFault || resolvedAtMs === Infinity)
      .map(({ facts }) => facts.key);
    // A dependent of which nobody has heard needs no acknowledgement, and gets none.
    const needed = outages
      .filter(({ facts }) => covered.includes(facts.key) && facts.dependsOn.length === 0)
      .map(({ facts }) => facts.key);
    expect(covered).toEqual(expect.arrayContaining(acknowledged));
    expect(acknowledged).toEqual(expect.arrayContaining(needed));
    expect(heard.filter((one) => one.channel === answer.by && one.step === 'acknowledged')).toEqual(
      [],
    );
    for (const [i, { select, endMs }] of listFaults(outages).entries()) {
      for (const person of PAGES.keys()) {
        const [pages = [], before = []] = [heard, unanswered.heard].map((all) =>
          select(all, person).flatMap((one) => (isPage(one) && one.atMs < endMs ? one.atMs : [])),
        );
        // Whoever answers for the cause also stops the later steps of another team's dependents.
        const isCovered =
          person === 'pay-second' &&
          !select(heard, 'pay-first').some((one) => isPage(one) && one.atMs < endMs);
        if (i === fault && isCovered) expect(pages, person).toEqual([]);
        else if (i !== fault || person.startsWith('pay')) expect(pages, person).toEqual(before);
        else if (person === 'expert') expect(pages[0]).toBe(before[0]);
        else expect(pages, person).toHaveLength(person === answer.by && !isAfterFault ? 1 : 0);
      }
    }
    for (const {
      facts: { key, monitor },
    } of outages.filter(({ resolvedAtMs }) => resolvedAtMs === Infinity)) {
      const own = heard.filter(
        (one) => one.alert === key && one.channel === `${monitor?.labels['team']}-second`,
      );
      expect(own.some(isPage), `${key} outlasts its fault`).toBe(
        !(isAfterFault && covered.includes(key)),
      );
    }
  },
);
