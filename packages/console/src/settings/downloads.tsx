/** The tools that this server hands out, each with its install line and checksum. */
import type { DownloadsResource } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { served } from '../base.ts';
import { Link } from '../navigation.tsx';
import { Copyable, LoadState, PageHead, Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';

type Download = DownloadsResource['downloads'][number];

const WORDS: Readonly<Record<Download['id'], readonly [title: string, about: string]>> = {
  cli: ['Command line', 'For Linux and macOS. It brings Node.js along if the machine has none.'],
  verifier: ['Verifier', 'One file that checks reports and evidence offline. It needs Node.js 26.'],
  agent: ['Agent', 'For x64 and arm64. Its install line has a join token.'],
  terraform: ['Terraform and OpenTofu', 'The plugin for both comes with the command line.'],
  typescript: ['TypeScript client', 'The package @trustmonitor/client, for Node.js and browsers.'],
  python: ['Python client', 'For Python 3.11 or newer, without dependencies.'],
  go: ['Go client', 'For Go 1.19 or newer, without dependencies.'],
  chart: ['Helm chart', 'Runs a server or agents on Kubernetes.'],
  monitoring: [
    'Rules and dashboards',
    'Alerting rules for Prometheus, and dashboards for Grafana.',
  ],
};

const formatSize = (bytes: number): string =>
  bytes < 1e6 ? `${Math.ceil(bytes / 1e3)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;

export function DownloadsPage() {
  const listed = useResource('/v1/downloads');
  const { data } = listed;
  return (
    <>
      <PageHead
        title="Downloads"
        lead={data && <p>All in this server’s version, {data.version}. None needs a token.</p>}
        actions={
          <a href={served('/install/SHA256SUMS')} className="button">
            View checksums
          </a>
        }
      />
      {data === null ? (
        <LoadState of={listed} />
      ) : (
        data.downloads.map((download) => <DownloadSection key={download.id} {...download} />)
      )}
    </>
  );
}

function DownloadSection({ id, file, bytes, sha256, command }: Download) {
  const [title, about] = WORDS[id];
  return (
    <Section
      title={title}
      aside={
        <>
          <a href={served(`/install/${file}`)}>{file}</a>, {formatSize(bytes)}
        </>
      }
    >
      <p>{about}</p>
      {command === null ? (
        <p>
          <Link to={paths.regions}>Add an agent</Link>
        </p>
      ) : (
        <Copyable text={command} label={`the command for ${title}`} />
      )}
      <p className="muted">
        SHA-256 <code>{sha256}</code>
      </p>
    </Section>
  );
}
