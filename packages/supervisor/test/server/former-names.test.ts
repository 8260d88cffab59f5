import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { certificateFiles, ensureCertificate, isFor } from '../../src/server/certificate.ts';
import { scratchFolder } from '../../../cli/test/support/harness.ts';

test.each(['old.example.test', '192.0.2.7', '2001:db8::7'])(
  'the certificate keeps the former name %s until its time ends, and keeps its key',
  async (old) => {
    const files = certificateFiles(await scratchFolder());
    const served = async () => new X509Certificate(await readFile(files.certificate));
    const names = async () => {
      const certificate = await served();
      return [old, 'new.example.test'].filter((name) => isFor(certificate, name));
    };
    await ensureCertificate(files, old);
    const { publicKey } = await served();
    expect(await ensureCertificate(files, old)).toBe(false);

    expect(await ensureCertificate(files, 'new.example.test')).toBe(true);
    expect(await names()).toEqual([old, 'new.example.test']);
    expect((await served()).publicKey.equals(publicKey)).toBe(true);
    expect(existsSync(files.fallback)).toBe(true);
    expect(await ensureCertificate(files, 'new.example.test')).toBe(false);

    await writeFile(files.formerNames, JSON.stringify([{ host: old, untilMs: Date.now() - 1 }]));
    expect(await ensureCertificate(files, 'new.example.test')).toBe(true);
    expect(await names()).toEqual(['new.example.test']);
    expect(existsSync(files.fallback)).toBe(false);
  },
);
