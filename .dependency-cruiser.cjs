/*
 * The dependency rule: imports point downwards only, and a package shows what its `exports`
 * show. Held against the sources by scripts/check/dependencies.mjs, which also proves that
 * each rule below catches what it is for. The order inside a package is in scripts/check/folder-order.mjs.
 */

/** Allowed imports between ARCHITECTURE's layers. All others are forbidden. */
const MAY_IMPORT = {
  // 0 and 1: pure
  protocol: [],
  quorum: ['protocol'],
  evidence: ['protocol', 'quorum'],
  alerting: ['protocol'],
  import: ['protocol'],
  // 2: edge
  timeouts: [],
  locks: [],
  outbound: [],
  channels: ['protocol', 'alerting', 'outbound', 'timeouts'],
  probes: ['protocol', 'evidence', 'timeouts', 'outbound'],
  bus: ['protocol', 'timeouts', 'outbound'],
  tracing: ['protocol', 'timeouts', 'outbound'],
  servers: ['protocol', 'timeouts', 'outbound'],
  // 3: apps. An agent sees neither the decision nor the store; apps do not see each other.
  agent: [
    'protocol',
    'evidence',
    'alerting',
    'probes',
    'bus',
    'tracing',
    'timeouts',
    'locks',
    'outbound',
    'channels',
  ],
  coordinator: [
    'protocol',
    'quorum',
    'evidence',
    'alerting',
    'probes',
    'bus',
    'tracing',
    'timeouts',
    'outbound',
    'channels',
  ],
  // 4: the programs behind the `trustmonitor` command
  'cli-base': [
    ...['protocol', 'evidence', 'alerting', 'import', 'probes', 'timeouts', 'locks', 'outbound'],
    ...['coordinator', 'client'],
  ],
  supervisor: [
    ...['protocol', 'evidence', 'import', 'bus', 'servers', 'timeouts', 'locks', 'outbound'],
    ...['agent', 'coordinator', 'client', 'cli-base'],
  ],
  auditor: ['protocol', 'evidence', 'cli-base'],
  cli: [
    ...['protocol', 'evidence', 'alerting', 'import', 'probes', 'bus', 'servers', 'locks'],
    ...['outbound', 'agent', 'coordinator', 'client', 'cli-base', 'supervisor', 'auditor'],
  ],
  // 3: web
  client: [],
  console: ['protocol', 'quorum', 'evidence', 'import', 'client'],
  // test
  testkit: ['protocol', 'evidence', 'bus', 'servers'],
};

/** Sources that run anywhere, browsers included. */
const PURE = '^packages/(protocol|quorum|alerting|import)/src/|^packages/evidence/src/(?!node/)';

const layers = Object.entries(MAY_IMPORT).map(([name, allowed]) => ({
  name: `layer-${name}`,
  comment: `${name} may import ${allowed.join(', ') || 'no other package of ours'}`,
  severity: 'error',
  from: { path: `^packages/${name}/` },
  to: { path: `^packages/(?!(${[name, ...allowed].join('|')})/)` },
}));

module.exports = {
  forbidden: [
    ...layers,
    {
      name: 'known-package',
      comment: 'A new package first gets its line in MAY_IMPORT',
      severity: 'error',
      from: { path: `^packages/(?!(${Object.keys(MAY_IMPORT).join('|')})/)` },
      to: {},
    },
    {
      name: 'no-cycles',
      comment: 'Modules that need each other are one subject, or three',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'no-deep-imports',
      comment: 'Across packages only what a package exports is seen',
      severity: 'error',
      from: { path: '^packages/([^/]+)/' },
      to: {
        path: '^packages/(?!$1/)',
        pathNot: [
          '^packages/[^/]+/src/(((yaml|diagnosis|monitors-file|platform/backups|borrowed|node|validate|files|sigstore|x509|routing)/)?index|for-commands|authorities)\\.ts$',
          // They export each module, because an index would make every command load the whole package.
          '^packages/(cli-base|supervisor|auditor)/src/',
        ],
      },
    },
    {
      name: 'by-package-name',
      comment: 'Another package is imported by its name, not by a path to it',
      severity: 'error',
      from: { path: '^packages/([^/]+)/' },
      to: { path: '^packages/(?!$1/)', dependencyTypes: ['local'] },
    },
    {
      name: 'pure-without-node',
      comment: 'Pure packages use no Node built-ins: they run in browsers too',
      severity: 'error',
      from: { path: PURE },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'pure-without-node-entry',
      comment: 'The pure part of evidence does not lean on its Node part',
      severity: 'error',
      from: { path: PURE },
      to: { path: '^packages/evidence/src/node/' },
    },
    {
      name: 'declared-only',
      comment: 'A package imports only what its own package.json declares for running',
      severity: 'error',
      from: { path: '^packages/[^/]+/src/' },
      to: {
        dependencyTypes: ['npm-no-pkg', 'npm-unknown', 'npm-dev'],
        // vitest is what runs testkit, so it is there by then; the root declares it.
        pathNot: '(^|/)node_modules/vitest/',
      },
    },
    {
      name: 'vitest-in-testkit',
      comment: 'No product code needs the test runner',
      severity: 'error',
      from: { path: '^packages/(?!testkit/)[^/]+/src/' },
      to: { path: '(^|/)node_modules/vitest/' },
    },
    {
      name: 'store-in-coordinator',
      comment: 'Only the coordinator talks to PostgreSQL, and the probe of that type',
      severity: 'error',
      from: {
        path: '^packages/(?!(coordinator|testkit)/)[^/]+/src/',
        pathNot: '^packages/probes/src/services/postgres/',
      },
      to: { path: '(^|/)node_modules/(@types/)?pg/' },
    },
    {
      name: 'undici-where-allowed',
      comment: 'HTTP goes through a probe or through the outbound client',
      severity: 'error',
      from: {
        path: '^packages/[^/]+/src/',
        pathNot: '^packages/(probes|outbound)/src/',
      },
      to: { path: '(^|/)node_modules/undici/' },
    },
    {
      name: 'no-unresolvable',
      comment: 'An import that leads nowhere would escape every other rule',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'no-orphans',
      comment: 'A module that imports nothing and that nothing imports is dead',
      severity: 'error',
      from: {
        orphan: true,
        pathNot:
          '/src/((node|validate|sigstore)/)?(index|main|push-worker|client-bundle|service-bundle)\\.tsx?$',
      },
      to: {},
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    // Type-only imports are dependencies too.
    tsPreCompilationDeps: true,
    combinedDependencies: false,
    skipAnalysisNotInRules: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['types', 'import', 'node', 'default'],
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.cjs', '.json', '.d.ts'],
    },
  },
};
