/** One call for each route of reports and of past periods, in this order, about the monitor `shown`. */
const path = '/v1/monitors/shown/sla';

export const REPORT_SAMPLES = {
  'GET /v1/monitors/{id}/results': () => ({ path: '/v1/monitors/shown/results', status: 200 }),
  'GET /v1/monitors/{id}/period': () => ({ path: '/v1/monitors/shown/period', status: 200 }),
  'PUT /v1/monitors/{id}/sla': () => ({ path, status: 200, body: { credits: [] } }),
  'GET /v1/monitors/{id}/sla': () => ({ path, status: 200 }),
  'GET /v1/monitors/{id}/sla/retention': () => ({ path: `${path}/retention`, status: 200 }),
  'DELETE /v1/monitors/{id}/sla': () => ({ path, status: 204 }),
  'PUT /v1/operator': () => ({ path: '/v1/operator', status: 200, body: { name: 'Northwind' } }),
  'GET /v1/operator': () => ({ path: '/v1/operator', status: 200 }),
  'POST /v1/clients': () => ({ path: '/v1/clients', status: 201, body: { name: 'Florist' } }),
  'GET /v1/clients': () => ({ path: '/v1/clients', status: 200 }),
  'GET /v1/clients/{id}': () => ({ path: '/v1/clients/florist', status: 200 }),
  'DELETE /v1/clients/{id}': () => ({ path: '/v1/clients/florist', status: 204 }),
  'POST /v1/slas': () => ({ path: '/v1/slas', status: 201, body: { name: 'All', selector: {} } }),
  'GET /v1/slas': () => ({ path: '/v1/slas', status: 200 }),
  'GET /v1/slas/{id}': () => ({ path: '/v1/slas/all', status: 200 }),
  'DELETE /v1/slas/{id}': () => ({ path: '/v1/slas/all', status: 204 }),
  'GET /v1/monitors/{id}/report': () => ({
    path: '/v1/monitors/shown/report?from=2020-01-01T00:00:00Z&to=2020-01-02T00:00:00Z',
    status: 200,
  }),
  'GET /v1/reports': () => ({ path: '/v1/reports?monitor=shown&month=2020-01', status: 200 }),
  'GET /v1/reports/preview': () => ({
    path: '/v1/reports/preview?monitor=shown&month=2020-01',
    status: 200,
  }),
  'GET /v1/reports/pdf': () => ({
    path: '/v1/reports/pdf?monitor=shown&month=2020-01',
    status: 200,
  }),
  'POST /v1/report-links': () => ({
    path: '/v1/report-links',
    status: 200,
    body: { monitor: 'shown', month: '2020-01' },
  }),
  'POST /v1/report-emails': () => ({
    path: '/v1/report-emails',
    status: 200,
    body: { monitor: 'shown', month: '2020-01', email: { channel: 'mail', to: ['a@example.com'] } },
  }),
  'GET /v1/report-links': () => ({ path: '/v1/report-links', status: 200 }),
  'DELETE /v1/report-links/{id}': () => ({ path: '/v1/report-links/unknown', status: 204 }),
};
