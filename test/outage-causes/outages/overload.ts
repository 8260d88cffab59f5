import type { Outage, Stage } from '../support/stage.ts';

function count429AsDown(stage: Stage): void {
  stage.monitor = { ...stage.monitor, assertions: ['status < 400', 'status != 429'] };
}

export const OVERLOAD: readonly Outage[] = [
  {
    id: 'rate-limited',
    truth: /^a rate limit$/,
    prepare: count429AsDown,
    begin: ({ site }) => site.configure('limit_req zone=all; limit_req_status 429;'),
  },
  {
    id: 'rate-limited-after-deploy',
    truth: /^a rate limit$/,
    prepare: (stage) => {
      count429AsDown(stage);
      return stage.deploy();
    },
    begin: ({ site }) => site.configure('limit_req zone=all; limit_req_status 429;'),
  },
  {
    id: 'rate-limited-with-503',
    truth: /^(?:a rate limit|overload)$/,
    isHidden: true,
    begin: ({ site }) => site.configure('limit_req zone=all;'),
  },
  {
    id: 'upstream-times-out',
    truth: /^(?:overload|a server behind nginx)$/,
    prepare: ({ site }) => site.configure('proxy_read_timeout 2s;'),
    begin: ({ site }) => site.hang(),
  },
  {
    id: 'workers-exhausted',
    truth: /^overload$/,
    isHidden: true,
    begin: ({ site }) => site.hang(),
  },
  {
    id: 'load-shed',
    truth: /^overload$/,
    begin: ({ site }) => site.answer(503, { message: 'Server is too busy' }),
  },
  {
    id: 'connections-dropped',
    truth: /^overload$/,
    isHidden: true,
    begin: ({ site }) => site.configure('return 444;'),
  },
];
