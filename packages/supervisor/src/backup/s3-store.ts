/** Backups in S3-compatible storage, with the settings that AWS's own tools read. */
import { createHash } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { outbound, type Reply } from '@trustmonitor/outbound';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { AwsV4Signer } from 'aws4fetch';
import type { Bytes } from './archive.ts';
import { inPieces } from './in-pieces.ts';
import type { Store } from './store.ts';

/** An upload has at most 10,000 parts, so this allows 335 GB. */
const PART_BYTES = 32 << 20;
const RETRY_AFTER_MS = [500, 2_000, 8_000];
const ANSWER_BYTES = 8 << 20;
const HINT =
  'check the bucket, AWS_ENDPOINT_URL, AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY';

type Query = Readonly<Record<string, string>>;
type Send = (method: string, key: string, query?: Query, body?: Buffer) => Promise<Reply>;

/** `location` is `s3://BUCKET/FOLDER`. Throws `config.invalid`, and later `backup.failed`. */
export function s3Store(location: string, env: Readonly<NodeJS.ProcessEnv>): Store {
  const [bucket = '', ...folders] = location.slice('s3://'.length).split('/').filter(Boolean);
  const prefix = folders.map((folder) => `${folder}/`).join('');
  const send = senderFor(bucket, env);
  return {
    placeOf: (name) => `s3://${bucket}/${prefix}${name}`,
    write: (name, bytes) => upload(send, prefix + name, bytes),
    async *read(name) {
      const { body } = await send('GET', prefix + name);
      try {
        yield* body;
      } catch (cause) {
        throw failed(`the download from s3://${bucket} broke off`, cause);
      }
    },
    async list() {
      const names: string[] = [];
      let from: Query | null = {};
      while (from !== null) {
        const query = { 'list-type': '2', prefix, delimiter: '/', ...from };
        const page: string = await textOf(await send('GET', '', query));
        names.push(...valuesOf('Key', page).map((key) => key.slice(key.lastIndexOf('/') + 1)));
        const [token] = valuesOf('NextContinuationToken', page);
        from = token === undefined ? null : { 'continuation-token': token };
      }
      return names;
    },
    remove: async (name) => (await send('DELETE', prefix + name)).discard(),
    sharesDiskWith: () => Promise.resolve(false),
  };
}

async function upload(send: Send, key: string, bytes: Bytes): Promise<void> {
  const begun = await textOf(await send('POST', key, { uploads: '' }));
  const [uploadId = ''] = valuesOf('UploadId', begun);
  try {
    const parts: string[] = [];
    for await (const piece of inPieces(bytes, PART_BYTES)) {
      const partNumber = `${parts.length + 1}`;
      const reply = await send('PUT', key, { partNumber, uploadId }, piece);
      reply.discard();
      const tag = reply.header('etag') ?? '';
      parts.push(`<Part><PartNumber>${partNumber}</PartNumber><ETag>${tag}</ETag></Part>`);
    }
    const list = `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`;
    const answer = await textOf(await send('POST', key, { uploadId }, Buffer.from(list)));
    // This request can fail after its status 200 was sent.
    if (answer.includes('<Error>')) throw failed(`the upload failed: ${reasonOf(answer)}`);
  } catch (error) {
    // The parts of an unfinished upload are billed.
    await send('DELETE', key, { uploadId }).then(textOf, () => undefined);
    throw error;
  }
}

function senderFor(bucket: string, env: Readonly<NodeJS.ProcessEnv>): Send {
  const { base, ...credentials } = accessOf(bucket, env);
  const once: Send = async (method, key, query = {}, body = Buffer.alloc(0)) => {
    const encode = encodeURIComponent;
    const search = Object.entries(query).map(([name, value]) => `${name}=${encode(value)}`);
    const url = `${base}/${key.split('/').map(encode).join('/')}?${search.join('&')}`;
    const hash = (name: string) => createHash(name).update(body);
    const headers = {
      'x-amz-content-sha256': hash('sha256').digest('hex'),
      // Buckets with Object Lock require it.
      ...(method === 'PUT' && { 'content-md5': hash('md5').digest('base64') }),
    };
    const signer = new AwsV4Signer({ ...credentials, service: 's3', method, url, headers });
    const signed = Object.fromEntries((await signer.sign()).headers);
    return outbound.request(url, { method, headers: signed, body: body.length > 0 ? body : null });
  };
  return async (...request) => {
    for (let attempt = 0; ; attempt++) {
      const reply = await once(...request).catch((error: unknown) => error as Error);
      if (!(reply instanceof Error) && reply.ok) return reply;
      const isLasting = !(reply instanceof Error) && reply.status < 500 && reply.status !== 429;
      const reason =
        reply instanceof Error
          ? reply.message
          : `HTTP ${reply.status} ${reasonOf(await textOf(reply))}`;
      const waitMs = RETRY_AFTER_MS[attempt];
      if (isLasting || waitMs === undefined) throw failed(`s3://${bucket}: ${reason.trim()}`);
      await pause(waitMs);
    }
  };
}

function accessOf(bucket: string, env: Readonly<NodeJS.ProcessEnv>) {
  const invalid = (message: string, hint: string) =>
    new TrustMonitorError('config.invalid', message, { hint });
  if (!/^[\w.-]{3,}$/.test(bucket)) {
    throw invalid(`"${bucket}" is not a bucket`, 'write it as in s3://backups/trustmonitor');
  }
  const [accessKeyId, secretAccessKey] = [env['AWS_ACCESS_KEY_ID'], env['AWS_SECRET_ACCESS_KEY']];
  if (!accessKeyId || !secretAccessKey) {
    throw invalid(
      `there are no credentials for s3://${bucket}`,
      'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
    );
  }
  const region = env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || 'us-east-1';
  const endpoint = env['AWS_ENDPOINT_URL_S3'] || env['AWS_ENDPOINT_URL'];
  if (endpoint && !(URL.canParse(endpoint) && /^https?:/.test(endpoint))) {
    throw invalid('AWS_ENDPOINT_URL is not a URL', 'write it as in https://s3.example');
  }
  const origin = endpoint ? endpoint.replace(/\/+$/, '') : `https://s3.${region}.amazonaws.com`;
  const sessionToken = env['AWS_SESSION_TOKEN'];
  const base = locateBucket(origin, bucket);
  return { base, accessKeyId, secretAccessKey, region, ...(sessionToken && { sessionToken }) };
}

/** Alibaba OSS, Huawei OBS and Tencent COS refuse a bucket in the path. */
const BUCKET_IN_HOST = /\.(?:aliyuncs|myhuaweicloud|myqcloud)\.com$/;

/** Elsewhere the path is safer: it needs no wildcard in DNS, and takes a name with dots. */
export function locateBucket(endpoint: string, bucket: string): string {
  const isInHost = URL.canParse(endpoint) && BUCKET_IN_HOST.test(new URL(endpoint).hostname);
  return isInHost ? endpoint.replace('://', `://${bucket}.`) : `${endpoint}/${bucket}`;
}

const textOf = async (reply: Reply): Promise<string> =>
  (await reply.start(ANSWER_BYTES)).toString();

function valuesOf(element: string, xml: string): string[] {
  const found = xml.matchAll(new RegExp(`<${element}>([^<]+)</${element}>`, 'g'));
  return [...found].map(([, value = '']) => value.replaceAll('&amp;', '&'));
}

const reasonOf = (xml: string): string =>
  [...valuesOf('Code', xml), ...valuesOf('Message', xml)].join(': ').slice(0, 300);

const failed = (message: string, cause?: unknown): TrustMonitorError =>
  new TrustMonitorError('backup.failed', message, { hint: HINT, cause });
