/** A web site in the lab: its own domain, /24 and nginx with TLS, in front of an application. */
import type { ChildProcess } from 'node:child_process';
import { createServer, type IncomingMessage } from 'node:http';
import { join } from 'node:path';
import {
  makeAuthority,
  makeCertificate,
  type CertificateOptions,
  type Identity,
} from '@trustmonitor/testkit/targets';
import type { Domain } from './dns.ts';
import type { Lab } from './lab.ts';

export const ROOT = makeAuthority('Lab root');
export const INTERMEDIATE = makeCertificate({
  commonName: 'Lab CA',
  issuer: ROOT,
  isAuthority: true,
});

export type Answer = readonly [status: number, body: string | object];
export type Application = (request: IncomingMessage) => Answer | Promise<Answer>;

export const domainOf = (id: string, place: number): Domain => ({
  name: `${id}.example`,
  server: `10.128.${place + 101}.53`,
});

export class Site {
  readonly domain: Domain;
  readonly host: string;
  application: Application = () => [200, { ok: true }];
  readonly #lab: Lab;
  readonly #place: number;
  #nginx: ChildProcess | null = null;
  #directives = '';
  #leaf: Identity;
  readonly #server = createServer((request, response) => {
    void Promise.resolve(this.application(request)).then(([status, body]) => {
      const isPage = typeof body === 'string';
      response.writeHead(status, { 'content-type': isPage ? 'text/html' : 'application/json' });
      return response.end(isPage ? body : JSON.stringify(body));
    });
  });

  constructor(lab: Lab, id: string, place: number) {
    this.#lab = lab;
    this.#place = place;
    this.domain = domainOf(id, place);
    this.host = `www.${this.domain.name}`;
    this.#server.listen(this.#file('sock'));
    this.#leaf = this.renew();
  }

  startNginx(): void {
    this.#nginx ??= this.#lab.start(
      'servers',
      'nginx',
      '-e',
      this.#file('log'),
      '-c',
      this.#file('conf'),
    );
  }

  /** An address in the site's network. nginx listens on 1 to 3; 1 is `www`. */
  address(host = 1): string {
    return `10.128.${this.#place + 1}.${host}`;
  }

  /** Installs a new certificate. */
  renew(options: Partial<CertificateOptions> = {}, chain = [INTERMEDIATE]): Identity {
    const names = [`*.${this.domain.name}`];
    this.#leaf = makeCertificate({
      commonName: this.host,
      names,
      issuer: INTERMEDIATE,
      ...options,
    });
    this.sendChain(chain);
    return this.#leaf;
  }

  sendChain(chain: readonly Identity[]): void {
    const certificates = [this.#leaf, ...chain].map(({ certificate }) => certificate);
    this.#lab.write(`${this.host}.pem`, [...certificates, this.#leaf.key].join('\n'));
    this.configure(this.#directives);
  }

  /** Reloads nginx with these directives in its `server` block. */
  configure(directives: string): void {
    this.#directives = directives;
    this.#lab.write(
      `${this.host}.conf`,
      `daemon off; user root; pid ${this.#file('pid')}; events {}
      http {
        access_log off;
        limit_req_zone $server_port zone=all:32k rate=1r/m;
        server {
          ${[1, 2, 3].map((host) => `listen ${this.address(host)}:443 ssl;`).join(' ')}
          ssl_certificate ${this.#file('pem')}; ssl_certificate_key ${this.#file('pem')};
          ${directives}
          location / { proxy_pass http://unix:${this.#file('sock')}; }
        }
      }`,
    );
    this.#nginx?.kill('SIGHUP');
  }

  answer(...answer: Answer): void {
    this.application = () => answer;
  }

  hang(): void {
    this.application = () => new Promise(() => undefined);
  }

  stopApplication(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async stopNginx(): Promise<void> {
    if (this.#nginx !== null) await this.#lab.stop(this.#nginx);
  }

  #file(ending: string): string {
    return join(this.#lab.folder, `${this.host}.${ending}`);
  }
}
