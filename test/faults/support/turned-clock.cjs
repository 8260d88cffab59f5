// Preloaded into a process (`node --require`). Its wall clock jumps by TM_TEST_CLOCK_JUMP_MS on
// SIGUSR2, and back on the next. The monotonic clock is unaffected.
const Real = Date;
const jumpMs = Number(process.env.TM_TEST_CLOCK_JUMP_MS);
let offMs = 0;
let hasJumped = false;

globalThis.Date = class extends Real {
  constructor(...args) {
    if (args.length === 0) super(Real.now() + offMs);
    else super(...args);
  }

  static now() {
    return Real.now() + offMs;
  }
};

process.on('SIGUSR2', () => {
  offMs += hasJumped ? -jumpMs : jumpMs;
  hasJumped = !hasJumped;
});
