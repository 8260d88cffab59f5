/** A real OpenTofu in a scratch folder. It has no way to a registry. */
import { execFile, spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import type { ApiClient } from './api-client.ts';
import { CLI } from './program.ts';

export const hasTofu = spawnSync('tofu', ['-help']).error === undefined;

/** Overrides the discovery of the provider's host, which then offers nothing. */
const NO_REGISTRY = 'host "terraform.local" {\n services = {}\n}\n';

export async function openWorkspace({ url, token }: ApiClient) {
  const folder = await mkdtemp(join(tmpdir(), 'tm tofu-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const env = {
    PATH: process.env['PATH'],
    HOME: folder,
    TF_CLI_CONFIG_FILE: join(folder, 'tofurc'),
    TF_INPUT: '0',
    TF_CLI_ARGS: '-no-color',
    TM_URL: url,
    TM_TOKEN: token,
  };
  const write = (name: string, text: string) => writeFile(join(folder, name), text);
  /** Returns the output, without the line breaks that wrap messages. */
  const run = async (code: number, program: string, ...args: string[]) => {
    const ran = await new Promise<{ code: unknown; text: string }>((resolve) => {
      execFile(program, args, { cwd: folder, env, maxBuffer: Infinity }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : error.code, text: stdout + stderr }),
      );
    });
    expect(ran.code, ran.text).toBe(code);
    return ran.text.replaceAll(/\s+/g, ' ');
  };
  await write('tofurc', NO_REGISTRY);
  return {
    folder,
    write,
    run,
    install: () => run(0, process.execPath, CLI, 'terraform', 'install'),
    tofu: (...args: string[]) => run(0, 'tofu', ...args),
    apply: (code = 0) => run(code, 'tofu', 'apply', '-auto-approve'),
    expectEmptyPlan: () => run(0, 'tofu', 'plan', '-detailed-exitcode'),
  };
}

const REQUIREMENT = `terraform {
  required_providers {
    trustmonitor = { source = "terraform.local/trustmonitor/trustmonitor" }
  }
}`;

/** One with the provider installed, and `main` as its `main.tf`. */
export async function startWorkspace(api: ApiClient, main: string) {
  const workspace = await openWorkspace(api);
  if (!main.includes(REQUIREMENT)) await workspace.write('versions.tf', REQUIREMENT);
  await workspace.write('main.tf', main);
  await workspace.install();
  await workspace.tofu('init');
  return workspace;
}
