/** Private keys on disk: PKCS#8 PEM, readable by their owner only, under a passphrase if wanted. */
import { createPrivateKey, randomBytes } from 'node:crypto';
import {
  closeSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  type Stats,
} from 'node:fs';
import { dirname } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { encryptPrivateKey } from './encrypted-key.ts';
import { generateSigner, signerOf, type NodeSigner } from './signer.ts';

const OWNER_ONLY = 0o600;
const GROUP_OR_WORLD = 0o077;
/** All group and world bits except group read. */
const BEYOND_GROUP_READ = 0o037;

/** Whether a key file needs a passphrase. Throws as `loadSigner` does. */
export function isEncrypted(file: string): boolean {
  requirePrivate(file);
  return isEncryptedPem(readFileSync(file, 'utf8'));
}

export const isEncryptedPem = (pem: string): boolean =>
  pem.startsWith('-----BEGIN ENCRYPTED PRIVATE KEY-----');

/**
 * Loads the signer of a key file. Throws `key.missing` when there is none, and `key.invalid` for
 * one that others may read, that holds no Ed25519 private key, or that the passphrase does not
 * open.
 */
export function loadSigner(file: string, passphrase?: string): NodeSigner {
  if (isEncrypted(file) && passphrase === undefined) {
    throw new TrustMonitorError('key.invalid', `${file} is locked with a passphrase`, {
      where: file,
      hint: 'Give the passphrase: a running coordinator needs no such key.',
    });
  }
  return parseSigner(readFileSync(file, 'utf8'), file, passphrase);
}

/** `file` is where the key came from. Throws `key.invalid`. */
export function parseSigner(pem: string, file: string, passphrase?: string): NodeSigner {
  try {
    const key = createPrivateKey(passphrase === undefined ? pem : { key: pem, passphrase });
    if (key.asymmetricKeyType === 'ed25519') return signerOf(key);
  } catch (cause) {
    throw notAKey(file, cause);
  }
  throw notAKey(file);
}

/** Writes a key atomically, encrypted if a passphrase is given. */
export function saveSigner(file: string, signer: NodeSigner, passphrase?: string): void {
  writeThenPlace(file, pemOf(signer, passphrase), renameSync);
}

function pemOf({ privateKey }: NodeSigner, passphrase?: string): string {
  return passphrase === undefined
    ? privateKey.export({ type: 'pkcs8', format: 'pem' })
    : encryptPrivateKey(privateKey, passphrase);
}

/** Loads the key file, making it with a new key first when there is none. */
export function loadOrCreateSigner(file: string): NodeSigner {
  ensureKeyFile(file);
  return loadSigner(file);
}

/** Writes a new key unless there is a file. Throws `key.invalid` for one that others may read. */
export function ensureKeyFile(file: string, newPem = () => pemOf(generateSigner())): void {
  try {
    requirePrivate(file);
  } catch (error) {
    if (!(error instanceof TrustMonitorError) || error.code !== 'key.missing') throw error;
    writeThenPlace(file, newPem(), placeIfAbsent);
  }
}

type MoveFile = (from: string, to: string) => void;

function writeThenPlace(file: string, pem: string, place: MoveFile): void {
  const temporary = `${file}.${randomBytes(6).toString('hex')}.tmp`;
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(temporary, pem, { flag: 'wx', mode: OWNER_ONLY, flush: true });
      place(temporary, file);
    } finally {
      rmSync(temporary, { force: true });
    }
    syncFolder(dirname(file));
  } catch (cause) {
    throw new TrustMonitorError('data.unwritable', `the key file ${file} cannot be written`, {
      where: file,
      hint: 'Give this user the right to write to the folder, and check that the disk has room.',
      cause,
    });
  }
}

/**
 * Linking fails if the file exists, so concurrent processes end up with the same key. File systems without links fall
 * back to a rename.
 */
function placeIfAbsent(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return;
    renameSync(from, to);
  }
}

/** Makes the file's name durable too. Windows has no such call on folders. */
function syncFolder(folder: string): void {
  if (process.platform === 'win32') return;
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * PostgreSQL's rule for `ssl_key_file`: readable only by its owner, or owned by root and readable by a group. systemd
 * credentials and Kubernetes secrets use the second form, which the process cannot change.
 */
function isPrivate({ mode, uid }: Stats): boolean {
  return (mode & GROUP_OR_WORLD) === 0 || (uid === 0 && (mode & BEYOND_GROUP_READ) === 0);
}

function requirePrivate(file: string): void {
  let found: Stats;
  try {
    found = statSync(file);
  } catch (cause) {
    if (errnoOf(cause) !== 'ENOENT') throw notAKey(file, cause);
    throw new TrustMonitorError('key.missing', `there is no key file ${file}`, {
      where: file,
      hint: 'Restore it from a backup, or make a new key and have it added to the key ring.',
      cause,
    });
  }
  // Windows has no such bits: its files always look readable by everybody.
  if (process.platform !== 'win32' && !isPrivate(found)) {
    throw new TrustMonitorError('key.invalid', `key file ${file} can be read by other users`, {
      where: file,
      hint: `Run: chmod 600 ${file}. If others may have read it, replace the key.`,
    });
  }
}

function notAKey(file: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('key.invalid', `${file} holds no Ed25519 private key`, {
    where: file,
    hint: 'A key file is PKCS#8 PEM of an Ed25519 key. If it is locked, is the passphrase right?',
    cause,
  });
}

const errnoOf = (error: unknown): unknown =>
  error instanceof Error && 'code' in error ? error.code : undefined;
