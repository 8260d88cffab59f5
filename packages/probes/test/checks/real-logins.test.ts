/** Journeys sign in to applications from Debian's packages. Chromium judges: it must get as far, and no further. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findChromium, startChromium } from '../../../../test/support/chromium.ts';
import { probeAt } from '../support/probing.ts';
import { debianProgram, serveOn } from '../support/program.ts';

const PASSWORD = 'a&b=c +%2F "d"';

interface Application {
  readonly program: string;
  /** Prepares the folder, and returns the command of the server. */
  readonly install: (folder: string, port: number) => Promise<string[]>;
  /** A page for users only, which redirects others to the form. */
  readonly path: string;
  readonly fields: Readonly<Record<string, string>>;
  readonly signedIn: string;
}

const APPLICATIONS: readonly Application[] = [
  {
    program: 'django-admin',
    async install(cwd, port) {
      const env = { PATH: '/usr/bin', DJANGO_SUPERUSER_PASSWORD: PASSWORD };
      const run = (...args: string[]) =>
        promisify(execFile)('/usr/bin/python3', args, { cwd, env });
      await run('-m', 'django', 'startproject', 'shop', '.');
      await run('manage.py', 'migrate');
      await run('manage.py', 'createsuperuser', '--noinput', '--username=ada', '--email=a@b.test');
      return ['python3', 'manage.py', 'runserver', '--noreload', `127.0.0.1:${port}`];
    },
    path: '/admin/auth/user/?is_staff__exact=1&o=1',
    fields: { username: 'ada' },
    signedIn: 'Select user to change',
  },
  {
    program: 'jupyter-notebook',
    install(_folder, port) {
      const hash = createHash('sha256').update(`${PASSWORD}salt`).digest('hex');
      const options = ['--no-browser', '--allow-root', '--ip=127.0.0.1', `--port=${port}`];
      return Promise.resolve([
        'jupyter-notebook',
        ...options,
        `--NotebookApp.password=sha256:salt:${hash}`,
      ]);
    },
    path: '/tree?a=1&b=2',
    fields: {},
    signedIn: 'id="notebook_list"',
  },
];

interface Outcome {
  readonly isSignedIn: boolean;
  readonly status: number | null | undefined;
  readonly page: string | undefined;
}

async function byJourney(app: Application, url: string, password: string): Promise<Outcome> {
  const form = { ...app.fields, password: { secret: password } };
  const assertions = [`body contains ${JSON.stringify(app.signedIn)}`];
  const { outcome, response } = await probeAt(
    {
      type: 'journey',
      timeout: '30s',
      interval: '1m',
      steps: [
        { name: 'Open', request: { url } },
        { name: 'Sign in', request: { submit: 'form', form }, assertions },
      ],
    },
    { withinMs: 30_000 },
  );
  const isSignedIn = outcome === 'up';
  return { isSignedIn, status: response?.status, page: response?.redirects.at(-1) };
}

async function byChromium(app: Application, url: string, password: string): Promise<Outcome> {
  const browser = await startChromium(chromium!);
  try {
    const page = await browser.newPage();
    await page.goto(url);
    for (const [name, value] of Object.entries({ ...app.fields, password })) {
      await page.fill(`[name=${name}]`, value);
    }
    const [response] = await Promise.all([
      page.waitForResponse((one) => one.request().isNavigationRequest() && one.status() !== 302),
      page.press('[name=password]', 'Enter'),
    ]);
    const isRedirected = response.request().redirectedFrom() !== null;
    return {
      isSignedIn: (await response.text()).includes(app.signedIn),
      status: response.status(),
      page: isRedirected ? response.url().split('?')[0] : undefined,
    };
  } finally {
    await browser.close();
  }
}

const chromium = findChromium();

describe.each(APPLICATIONS)('$program', (app) => {
  const isMissing = chromium === null || debianProgram(app.program) === undefined;
  it.skipIf(because(`needs Chromium and ${app.program}`, isMissing))(
    'takes the right password and refuses a wrong one, as in Chromium',
    { tags: 'long' },
    async () => {
      const folder = await mkdtemp(join(tmpdir(), 'tm-login-'));
      onTestFinished(() => rm(folder, { recursive: true }));
      const port = await freePort();
      onTestFinished(await serveOn(port, await app.install(folder, port), folder));
      const url = `http://127.0.0.1:${port}${app.path}`;
      for (const password of [PASSWORD, 'wrong-password']) {
        const judged = await byChromium(app, url, password);
        expect(judged.isSignedIn).toBe(password === PASSWORD);
        expect(await byJourney(app, url, password)).toEqual(judged);
      }
    },
  );
});
