import type { Assertion } from '../assertions/assertion.ts';
import type { SecretRef, TlsSettings } from './common.ts';

/** A part of a definition in a syntax that no schema can check, with its JSON pointer. */
export type Embedded = { readonly pointer: string } & (
  | { readonly url: string }
  | { readonly pattern: string }
  | { readonly jsonPath: string }
  | { readonly selector: string }
  | { readonly totpKey: SecretRef }
  | { readonly assertions: readonly Assertion[] }
  | { readonly tls: TlsSettings | null }
);
