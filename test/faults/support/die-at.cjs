// Preloaded into a coordinator (`node --require`). On SIGUSR2 it reads { at, after } from
// TM_TEST_DIE_FILE, starts counting SQL statements, and sends itself SIGKILL at number `at`: before
// the statement is sent or, with `after`, once it has run but before its result is handled.
const { readFileSync } = require('node:fs');
const { Client } = require('pg');

let left = Infinity;
let dieAfter = false;
const { query } = Client.prototype;

Client.prototype.query = function counted(...args) {
  left -= 1;
  if (left !== 0) return query.apply(this, args);
  const die = () => process.kill(process.pid, 'SIGKILL');
  if (!dieAfter) die();
  if (typeof args.at(-1) === 'function') return query.call(this, ...args.slice(0, -1), die);
  return query.apply(this, args).finally(die);
};

process.on('SIGUSR2', () => {
  const point = JSON.parse(readFileSync(process.env.TM_TEST_DIE_FILE, 'utf8'));
  left = point.at;
  dieAfter = point.after;
});
