/** An official release archive and its expected hash. */
export interface ReleasePin {
  readonly url: string;
  /** SHA-256 of the archive, hexadecimal. */
  readonly sha256: string;
  /** The binary's path inside the archive. */
  readonly member: string;
}

export const PINNED_NATS_SERVER = '2.15.4';

/*
 * Published SHA-256 sums of nats-server 2.15.4, by `<platform>-<arch>` as Node names them.
 * linux-*: the project's own container image, github.com/nats-io/nats-docker,
 * 2.15.x/alpine3.25/Dockerfile. darwin-*: github.com/cashapp/hermit-packages,
 * nats-server.hcl, which copies the release's SHA256SUMS (its linux-amd64 sum is the same
 * as the project's). Windows is left out: its archive is a zip, and its signals differ.
 */
const SHA256: Readonly<Record<string, { readonly arch: string; readonly sha256: string }>> = {
  'linux-x64': {
    arch: 'amd64',
    sha256: 'f18e89a0646174fef4eae3ba9f6e8bec96f277657f089f1c2e6b51d3f37b9d85',
  },
  'linux-arm64': {
    arch: 'arm64',
    sha256: '8ce448e40add804c5ed7be3fffe6d0e821d62afe4206c3241dad5c1266434d93',
  },
  'linux-s390x': {
    arch: 's390x',
    sha256: 'a167dfa2edf79278f30a05e9d37c4fbb9f3b42ca0489b577a74689cef6ef2f2e',
  },
  'linux-ppc64': {
    arch: 'ppc64le',
    sha256: '23bedda072781833e9ae83d0a2c1d3b1a906ec856c746b036bcc4f49957aabc5',
  },
  'darwin-x64': {
    arch: 'amd64',
    sha256: '1242c2f024a838cc4fe3f36150cf02322df8142e718e5e6b801941d0285fd6c4',
  },
  'darwin-arm64': {
    arch: 'arm64',
    sha256: 'd66e8400b8451259f3908b7098e3df59942de32266503c71ae04132b381de783',
  },
};

/** The pinned release for a platform, or `undefined` when no sum is known for it. */
export function releaseFor(platform: NodeJS.Platform, arch: string): ReleasePin | undefined {
  const pin = SHA256[`${platform}-${arch}`];
  if (pin === undefined) return undefined;
  const name = `nats-server-v${PINNED_NATS_SERVER}-${platform}-${pin.arch}`;
  return {
    url: `https://github.com/nats-io/nats-server/releases/download/v${PINNED_NATS_SERVER}/${name}.tar.gz`,
    sha256: pin.sha256,
    member: `${name}/nats-server`,
  };
}
