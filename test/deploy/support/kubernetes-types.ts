/**
 * Uses the Kubernetes API types (kubernetes-types, generated from OpenAPI) as a schema. Like a
 * strict API server, the compiler reports unknown fields, missing fields and wrong types.
 */
import { join } from 'node:path';
import ts from 'typescript';
import type { KubernetesObject } from './chart.ts';

/** The type module for each kind that the chart can render. */
const MODULES: Readonly<Record<string, string>> = {
  'v1/Service': 'core/v1',
  'v1/ConfigMap': 'core/v1',
  'apps/v1/Deployment': 'apps/v1',
  'apps/v1/StatefulSet': 'apps/v1',
  'policy/v1/PodDisruptionBudget': 'policy/v1',
  'networking.k8s.io/v1/Ingress': 'networking/v1',
  'networking.k8s.io/v1/NetworkPolicy': 'networking/v1',
};

/** False for custom resources, which have no type here. */
export function isBuiltIn({ apiVersion }: KubernetesObject): boolean {
  return !apiVersion.startsWith('monitoring.coreos.com/');
}

/** Compiler errors for the objects, each prefixed with its object's name. */
export function faultsOf(objects: readonly KubernetesObject[]): string[] {
  const lines = objects.map((object, i) => {
    const { apiVersion, kind } = object;
    const module = MODULES[`${apiVersion}/${kind}`];
    if (module === undefined) throw new Error(`no type is known for ${apiVersion} ${kind}`);
    return `export const o${i}: import('kubernetes-types/${module}').${kind} = ${JSON.stringify(object)};`;
  });
  // A virtual file in this folder, so that packages resolve from here.
  const file = join(import.meta.dirname, 'rendered.ts');
  const options: ts.CompilerOptions = {
    strict: true,
    noEmit: true,
    types: [],
    lib: ['lib.es2022.d.ts'],
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    skipLibCheck: true,
  };
  const host = ts.createCompilerHost(options);
  const program = ts.createProgram([file], options, {
    ...host,
    fileExists: (name) => name === file || host.fileExists(name),
    getSourceFile: (name, version) =>
      name === file
        ? ts.createSourceFile(name, lines.join('\n'), version)
        : host.getSourceFile(name, version),
  });
  return ts.getPreEmitDiagnostics(program).map(({ file: source, start = 0, messageText }) => {
    const line = source?.getLineAndCharacterOfPosition(start).line ?? -1;
    const { kind, metadata } = objects[line] ?? { kind: 'unknown', metadata: { name: '' } };
    return `${kind} ${metadata.name}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
  });
}
