// A lint rule against `new Date()` in pure packages. Other clock APIs are restricted by name.
const noClock = {
  create: (context) => ({
    NewExpression(node) {
      if (node.callee.name !== 'Date' || node.arguments.length > 0) return;
      context.report({ node, message: 'Time is an argument in pure packages.' });
    },
  }),
};

export default { meta: { name: 'pure' }, rules: { 'no-clock': noClock } };
