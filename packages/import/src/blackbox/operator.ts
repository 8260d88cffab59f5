/** A `Probe` resource of Prometheus Operator, as the job that the operator makes of it. */
import type { AddNote } from '../notes.ts';
import { layered, readFields } from '../read-fields.ts';
import { at, fieldsOf, given, isTrue, listOf, rowsOf, textOf, type Fields } from '../values.ts';
import { CHART_TARGET } from './fields.ts';

const TO_PARAMETER = [
  { source_labels: ['__address__'], target_label: '__param_target' },
  { source_labels: ['__param_target'], target_label: 'instance' },
];

/** None if the cluster lists its targets. */
export function jobOfProbe(probe: Fields, note: AddNote): Fields[] {
  const spec = fieldsOf(probe['spec']);
  const config = fieldsOf(at(spec, ['targets', 'staticConfig']));
  const targets = listOf(config['static']).map(String);
  if (targets.length === 0) {
    note('was left out: it lists no targets, and those of an Ingress are in the cluster', 'source');
    return [];
  }
  const { name, namespace } = fieldsOf(probe['metadata']);
  const params = rowsOf(spec['params']).map((one) => [
    one['name'],
    listOf(one['values']).slice(0, 1),
  ]);
  const job = given({
    job_name: textOf(spec['jobName']) ?? textOf(name),
    params: { ...(Object.fromEntries(params) as Fields), module: [spec['module'] ?? 'http_2xx'] },
    // The default of the operator's Prometheus resource.
    scrape_interval: spec['interval'] ?? '30s',
    scrape_timeout: spec['scrapeTimeout'],
    static_configs: [{ targets, labels: given({ namespace, ...fieldsOf(config['labels']) }) }],
    relabel_configs: [...TO_PARAMETER, ...rowsOf(config['relabelingConfigs']).map(relabelling)],
  });
  return [job];
}

/** The exporter's Helm chart makes a ServiceMonitor of each of `serviceMonitor.targets`. */
export function jobsOfChart(serviceMonitor: Fields, note: AddNote): Fields[] {
  const targets = rowsOf(serviceMonitor['targets']);
  if (targets.length > 0 && !isTrue(serviceMonitor['enabled'])) {
    note('serviceMonitor.targets are not probed, since serviceMonitor.enabled is off', 'remark');
    return [];
  }
  return targets.map((target) =>
    readFields(target, CHART_TARGET, note, (own) => {
      const setting = layered(own, fieldsOf(serviceMonitor['defaults']));
      const labels = given({
        instance: textOf(own['name']),
        __param_hostname: textOf(own['hostname']),
      });
      return given({
        job_name: 'blackbox',
        params: { module: [setting['module'] ?? 'http_2xx'] },
        scrape_interval: setting['interval'] ?? '30s',
        scrape_timeout: setting['scrapeTimeout'] ?? '30s',
        static_configs: [{ targets: [own['url']], labels }],
        relabel_configs: TO_PARAMETER.slice(0, 1),
      });
    }),
  );
}

const relabelling = ({ sourceLabels, targetLabel, ...rest }: Fields): Fields =>
  given({ ...rest, source_labels: sourceLabels, target_label: targetLabel });

/** Those of the exporter's own blackbox.yml whose names are in common use. */
export const USUAL_MODULES: Fields = {
  http_2xx: { prober: 'http' },
  http_post_2xx: { prober: 'http', http: { method: 'POST' } },
  tcp_connect: { prober: 'tcp' },
  icmp: { prober: 'icmp' },
};
