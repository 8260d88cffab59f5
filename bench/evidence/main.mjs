// The cost of batches, bundles, the verify command and the log.
//
//     npm run build && npm run bench -- evidence [--leaves 1000000] [--runs 21]
//
// Batches are compared with bare Ed25519, and the command with a Node.js that does nothing. Consecutive inclusion
// proofs share no lowest tile, which is the worst case.
import os from 'node:os';
import { parseArgs } from 'node:util';
import { measureBatches } from './batches.mjs';
import { measureBundle } from './bundle.mjs';
import { measureLog } from './log.mjs';

const { values: options } = parseArgs({
  options: {
    leaves: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '21' },
  },
});

console.log(`${os.cpus().length} x ${os.cpus()[0]?.model}, Node ${process.version}`);
measureBatches();
measureBundle(Number(options.runs));
await measureLog(Number(options.leaves));
