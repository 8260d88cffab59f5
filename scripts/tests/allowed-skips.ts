// The only tests that may skip in CI. Any other skip fails the run there.
// If a program is missing, add it to debian-packages.mjs or conda-packages.mjs instead.

/**
 * By file, the reasons that its tests pass to `skip`. A reason from `because` cannot be listed: it belongs to the whole
 * file, and would excuse every other skip in it.
 */
export const ALLOWED_SKIPS: Readonly<Record<string, readonly string[]>> = {
  // Neither Debian 12 nor conda-forge has these programs.
  'test/evidence/outsider.test.ts': ['needs litewitness, witnessctl and ssh-agent'],

  // The machine decides these, and no installation changes them.
  'packages/servers/test/postgres/postgres.test.ts': ['an ordinary user cannot read this checkout'],
  'test/faults/starved-start.test.ts': ['needs the CPU controller of cgroups'],

  // The test does not apply to a row of its table.
  'packages/coordinator/test/recipients/channels/providers.test.ts': [
    'the channel sends only a summary',
  ],
};
