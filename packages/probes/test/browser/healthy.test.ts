/** A healthy flow must never vote down, however busy the machine is. `npm run soak` runs it 500 times. */
// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { browse, missing, openBrowsers, serve } from '../support/browsing.ts';

const RUNS = isLongRun ? 500 : 2;
/** More than the browsers, so that some runs wait in the queue. */
const AT_ONCE = 3;

test.skipIf(because(missing, missing !== ''))(
  `${RUNS} runs of a healthy flow give no false vote`,
  { timeout: 300_000 + RUNS * 30_000 },
  async () => {
    const browsers = openBrowsers(1_024, AT_ONCE - 1);
    onTestFinished(() => browsers.close());
    const url = await serve({
      '/': '<form action=/account><label>Password <input name=p type=password></label><button>Sign in</button></form>',
      '/account':
        '<script>fetch("/name").then((one) => one.text()).then((name) => document.body.append(name))</script><body>',
      '/name': (_request, response) => void response.end('Welcome'),
    });
    const steps = [
      { fill: { label: 'Password', with: { secret: 'open-sesame' } } },
      { click: { role: 'button', name: 'Sign in' } },
      { expect: { text: 'Welcome' } },
    ];
    const counts = { up: 0, abstain: 0, down: 0 };
    const falseVotes: unknown[] = [];
    let started = 0;
    const work = async (): Promise<void> => {
      while ((started += 1) <= RUNS) {
        const { outcome, failure } = await browse(browsers, { url, steps, timeout: '30s' });
        counts[outcome] += 1;
        if (outcome === 'down') falseVotes.push(failure);
        if ((counts.up + counts.abstain + counts.down) % 25 === 0 || failure !== null) {
          process.stdout.write(`${JSON.stringify(counts)} ${failure?.detail ?? ''}\n`);
        }
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    expect(falseVotes).toEqual([]);
    expect(counts.up).toBeGreaterThan(0);
  },
);
