/** Object identifiers of RFC 5280, as the hexadecimal of their encoding. */
export const OID = {
  commonName: '550403',
  organization: '55040a',
  subjectKeyId: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyId: '551d23',
  extendedKeyUsage: '551d25',
  codeSigning: '2b06010505070303',
  timeStamping: '2b06010505070308',
  ecdsaWithSha256: '2a8648ce3d040302',
} as const;
