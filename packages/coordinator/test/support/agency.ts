/** Sets up clients on a test network, and reads what they receive. */
import { formatTimestamp } from '@trustmonitor/protocol';
import type { TestNetwork } from './network.ts';
import { runOutage, visitorOf } from './visitor.ts';

export function runAgency(network: TestNetwork) {
  const { api } = network;
  const { write } = visitorOf(network);
  const now = () => formatTimestamp(Date.now());

  let version = 0;
  /** Writing a page renders it again. */
  const writePage = (id: string, select: object) =>
    write('PUT', `/v1/status-pages/${id}`, {
      id,
      title: id,
      showBlips: true,
      groups: [{ name: 'Sites', select }],
      homepage: `https://example.org/${(version += 1)}`,
    });

  async function readFeed(id: string): Promise<string> {
    const { groups } = await api.get<{ groups: { select: object }[] }>(`/v1/status-pages/${id}`);
    await writePage(id, groups[0]!.select);
    return (await api.call('GET', `/status/${id}/api/v2/incidents.json`)).text;
  }

  async function addClient(name: string, selector: object = { groups: [name] }): Promise<void> {
    await writePage(name, selector);
    await write('POST', '/v1/slas', { id: name, name, selector });
  }

  const watch = (id: string, more: object) => network.watch(id, { alerts: [], ...more });
  const edit = async (id: string, changes: object) =>
    write('PUT', `/v1/monitors/${id}`, { ...(await api.monitor(id)).spec, ...changes });
  const rename = (ids: string[], group: string) =>
    write('POST', '/v1/bulk', { action: 'move', ids, group, renameGroup: true });

  async function explainOutage(monitor: string, text: string): Promise<string> {
    const incident = await runOutage(network, monitor);
    await write('POST', '/v1/status-updates', { incident, text });
    return incident;
  }

  /** Waits for the period to settle, and for the witnesses. */
  const settled = (method: string, path: string, body?: object) =>
    network.fastForwardUntil(path, async () => {
      const answer = await api.call<{ id: string }>(method, path, { body });
      return (answer.status === 200 || answer.text.includes('evidence.withheld')) && answer;
    });

  async function share(choice: object) {
    const { body } = await settled('POST', '/v1/report-links', choice);
    return async (path = '') => (await settled('GET', `/report/${body.id}${path}`)).text;
  }

  return {
    write,
    now,
    writePage,
    readFeed,
    addClient,
    watch,
    edit,
    rename,
    explainOutage,
    settled,
    share,
  };
}
