/** A browser that lacks what the verifier uses must say so, and never that the evidence is not verified. */
export const OLD_BROWSER =
  'fromBase64' in Uint8Array && 'escape' in RegExp && 'Iterator' in globalThis
    ? null
    : 'This browser is too old to check evidence. Use Chrome or Edge 140, Firefox 134, Safari 18.4, or a newer one.';
