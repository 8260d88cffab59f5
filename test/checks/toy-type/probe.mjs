// Stands at packages/probes/src/checks/toy.ts.
import { probeTcp } from './tcp.ts';

export function probeToy({ toy, ...check }, context) {
  const tcp = { implicitTls: false, script: [{ expect: toy.word }], ipFamily: 'any', tls: null };
  return probeTcp({ ...check, type: 'tcp', tcp }, context);
}
