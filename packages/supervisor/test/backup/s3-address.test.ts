/** Where a provider expects the bucket's name. */
import { expect, test } from 'vitest';
import { locateBucket } from '../../src/backup/s3-store.ts';

test.each([
  ['https://oss-cn-shanghai.aliyuncs.com', 'https://vault.oss-cn-shanghai.aliyuncs.com'],
  ['https://obs.cn-north-4.myhuaweicloud.com', 'https://vault.obs.cn-north-4.myhuaweicloud.com'],
  ['https://s3.example/aliyuncs.com', 'https://s3.example/aliyuncs.com/vault'],
])('a bucket at %s is %s', (endpoint, address) => {
  expect(locateBucket(endpoint, 'vault')).toBe(address);
});
