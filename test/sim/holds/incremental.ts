/** The `Router` that a coordinator uses. No alert wakes without a reason here. */
import * as routing from '@trustmonitor/alerting/routing';
import type { Router } from './world.ts';

export function startRouter(): Router {
  const router = new routing.Router(Infinity);
  return { splitOff: routing.splitOff, route: (...input) => routing.finish(router.turn(...input)) };
}
