/** Jira Service Management: Opsgenie's API at a different URL. */
import type { Deliver } from './channel.ts';
import { sendAlerts } from './opsgenie.ts';

/** https://developer.atlassian.com/cloud/jira/service-desk-ops/rest/v1/api-group-integration-events/ */
const API = 'https://api.atlassian.com/jsm/ops/integration';

export const deliverJsm: Deliver<'jsm'> = ({ apiUrl = API, ...channel }, { payload }, signal) =>
  sendAlerts({ ...channel, apiUrl }, payload, signal);
