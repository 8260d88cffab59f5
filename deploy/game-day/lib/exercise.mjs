// An exercise checks health, injects a fault, awaits its effects, restores and checks health again.
import { setTimeout as pause } from 'node:timers/promises';
import { CannotStart, openNetwork } from './network.mjs';
import { readOptions } from './options.mjs';

const POLL_MS = 500;

/** An expected effect was not observed. */
class NotSeen extends Error {}

/**
 * Runs one exercise and exits with 0, 1 (an expectation failed), 2 (it could not start), or 128 + n
 * after a signal.
 * @param {string} usage its title in the first line, then what it does
 * @param {(exercise: Exercise) => Promise<void>} body
 */
export async function runExercise(usage, body) {
  const options = readOptions(usage);
  const undo = [];
  const restoreAll = async () => {
    let failures = 0;
    for (const step of undo.splice(0).reverse()) {
      await Promise.resolve()
        .then(step)
        .catch((error) => {
          failures += 1;
          say(`NOT RESTORED: ${error.message}`);
        });
    }
    return failures;
  };
  /** Set after a signal. It never settles, because the process exits. */
  let stopping = null;
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ]) {
    process.on(signal, () => {
      say(`${signal}: restoring`);
      stopping ??= restoreAll().then(() => process.exit(code));
    });
  }
  const unlessStopping = () => stopping ?? Promise.resolve();
  try {
    say(usage.split('\n')[0]);
    const network = openNetwork(options);
    const exercise = exerciseOf(network, options, { undo, unlessStopping });
    await begin(exercise);
    await body(exercise);
    await unlessStopping();
    if ((await restoreAll()) > 0) throw new Error('cleanup failed; see above');
    await exercise.isHealthy('afterwards');
    say('PASSED');
  } catch (error) {
    await unlessStopping();
    await restoreAll();
    say(
      error instanceof CannotStart ? `cannot start: ${error.message}` : `FAILED: ${error.message}`,
    );
    process.exit(error instanceof CannotStart ? 2 : 1);
  }
  await unlessStopping();
  process.exit(0);
}

async function begin({ isHealthy, options }) {
  try {
    await isHealthy('before', 5 / options.patience);
  } catch (error) {
    throw new CannotStart(`${error.message}. The network must be healthy first`);
  }
}

/**
 * @typedef {ReturnType<typeof exerciseOf>} Exercise
 */
function exerciseOf(network, options, { undo, unlessStopping }) {
  const { get, monitor } = network;
  const began = new Date().toISOString();
  const incidents = async (state) =>
    (await get(`/v1/incidents?monitor=${monitor}&from=${began}&limit=50`)).data.filter(
      (incident) => state === undefined || incident.state === state,
    );
  const noticesOpen = async () => (await get('/v1/notices?state=open')).data;

  /** Waits until `look` returns a value, and prints how long that took. */
  async function see(what, withinS, look) {
    const start = performance.now();
    let last = '';
    for (;;) {
      const found = await Promise.resolve(look()).catch(
        (error) => void (last = `: ${error.message}`),
      );
      const seconds = (performance.now() - start) / 1_000;
      if (found) {
        say(`  seen after ${seconds.toFixed(1).padStart(5)} s  ${what}`);
        return found;
      }
      if (seconds > withinS * options.patience) {
        throw new NotSeen(`not seen within ${withinS * options.patience} s: ${what}${last}`);
      }
      await pause(POLL_MS);
    }
  }

  /** Asserts a condition without waiting. */
  async function holds(what, look) {
    let why = '';
    const isTrue = await Promise.resolve(look()).catch(
      (error) => void (why = `: ${error.message}`),
    );
    if (!isTrue) throw new NotSeen(`expectation failed: ${what}${why}`);
    say(`  holds               ${what}`);
  }

  return {
    ...network,
    options,
    say,
    see,
    holds,
    incidents,
    noticesOpen,
    /** Breaks something; the returned function restores it, and so does the end of the exercise. */
    async breaks(fault) {
      await unlessStopping();
      let isBroken = true;
      const restore = async () => {
        if (!isBroken) return;
        isBroken = false;
        await fault.restore();
        say(`restored: ${fault.what}`);
      };
      undo.push(restore);
      say(`broken: ${fault.what}`);
      await fault.break();
      return restore;
    },
    /** Registers a cleanup that always runs. */
    atTheEnd: async (step) => {
      await unlessStopping();
      undo.push(step);
    },
    isHealthy: (when, withinS = 180) =>
      see(`${when}: ready, no notice, ${monitor} up, nothing open`, withinS, async () => {
        const { status } = await get('/readyz');
        const { verdict } = await get(`/v1/monitors/${monitor}`);
        const open = (await get(`/v1/incidents?monitor=${monitor}&state=open`)).data;
        const isReady = status === 'ok' && verdict === 'up' && open.length === 0;
        return isReady && (await noticesOpen()).length === 0;
      }),
  };
}

function say(line) {
  process.stdout.write(`${line}\n`);
}
