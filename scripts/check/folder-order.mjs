// The order of the folders inside a package. `npm run check` holds it against every import, those of types too.
import { posix } from 'node:path';

/**
 * Top folders, lowest first: each imports only those to its left. Names in a list share a place, and `*`
 * stands for the folders that are not named. Loose files in `src/` have no place, but join no circle either.
 */
const ORDERS = {
  coordinator: [
    'platform',
    'core',
    'fleet',
    'history',
    'messages',
    'recipients',
    'alerting',
    'notifying',
    'publishing',
    'manage',
    'api',
  ],
  cli: ['platform', ['discovery', 'terraform'], 'commands'],
  console: ['model', 'api', 'parts', '*', 'shell'],
};

/**
 * @param {readonly { source: string, dependencies: readonly { resolved: string }[] }[]} modules
 * @returns {{ rule: string, text: string }[]}
 */
export function checkFolders(modules) {
  const imports = modules
    .flatMap(({ source, dependencies }) => dependencies.map(({ resolved }) => [source, resolved]))
    .filter(([from, to]) => packageOf(from) !== undefined && packageOf(from) === packageOf(to));
  return [
    ...modules.flatMap(({ source }) => checkPlace(source)),
    ...imports.flatMap(checkDirection),
    ...findCircles(imports),
  ];
}

const packageOf = (file) => /^packages\/([^/]+)\/src\//.exec(file)?.[1];

/** The place of the file's top folder: -1 if it has none, and undefined where no order applies. */
function placeOf(file) {
  const order = ORDERS[packageOf(file)];
  const [folder, ...inside] = file.split('/').slice(3);
  if (order === undefined || inside.length === 0) return undefined;
  const place = order.findIndex((names) => [names].flat().includes(folder));
  return place === -1 ? order.indexOf('*') : place;
}

function checkPlace(file) {
  if (placeOf(file) !== -1) return [];
  const groups = ORDERS[packageOf(file)].flat().join(', ');
  return [violation('folder-order', `${file} belongs in one of ${groups}`)];
}

function checkDirection([from, to]) {
  const [lower, higher] = [placeOf(from), placeOf(to)];
  if (!(lower >= 0 && lower < higher)) return [];
  const order = ORDERS[packageOf(from)].map((names) => [names].flat().join(', ')).join(' < ');
  return [violation('folder-order', `${from} -> ${to} runs against ${order}`)];
}

/** Circles among the entries of any one folder. A subfolder counts as one entry. */
function findCircles(imports) {
  /** entry -> imported entry -> one of the imports between them */
  const graph = new Map();
  for (const [from, to] of imports) {
    const [fromPath, toPath] = [from.split('/'), to.split('/')];
    const depth = fromPath.findIndex((name, i) => name !== toPath[i]) + 1;
    const [entry, imported] = [fromPath, toPath].map((path) => path.slice(0, depth).join('/'));
    graph.set(entry, (graph.get(entry) ?? new Map()).set(imported, `${from} -> ${to}`));
  }
  const circles = [];
  const visited = new Set();
  const visit = (entry, way) => {
    if (way.includes(entry)) circles.push([...way.slice(way.indexOf(entry)), entry]);
    if (visited.has(entry)) return;
    visited.add(entry);
    for (const next of graph.get(entry)?.keys() ?? []) visit(next, [...way, entry]);
  };
  for (const entry of graph.keys()) visit(entry, []);
  return circles.map((circle) => {
    const steps = circle.slice(1).map((entry, i) => graph.get(circle[i]).get(entry));
    const names = circle.map((entry) => posix.basename(entry)).join(' -> ');
    return violation('folder-circle', [names, ...steps].join('\n    '));
  });
}

/**
 * A package's tests stand in the folders that they test.
 * @param {readonly string[]} files sources and tests, relative to the root
 */
export function checkTestFolders(files) {
  const hasSources = (folder) => files.some((file) => file.startsWith(`${folder}/`));
  return files
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => [file, posix.dirname(file).replace(/^(packages\/[^/]+)\/test/, '$1/src')])
    .filter(([, folder]) => !hasSources(folder))
    .map(([file, folder]) => violation('tests-mirror-sources', `${file} has no ${folder}/`));
}

const violation = (rule, text) => ({ rule, text: `${rule}: ${text}` });
