// Does what ?do= says, with the library's default metrics. Run it in a folder that has the packages.
const load = require('node:module').createRequire(`${process.cwd()}/`);

load('express')()
  .use(load('express-prom-bundle')())
  .get('/', ({ query }, response) => {
    if (query.do === 'crash') throw new Error(query.do);
    if (query.do === 'slow') setTimeout(() => response.end(), 2_000);
    else if (query.do !== 'hang') response.sendStatus(Number(query.do));
  })
  .listen(process.env.PORT, '127.0.0.1');
