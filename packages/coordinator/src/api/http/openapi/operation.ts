/** The parts of an OpenAPI operation that are post-processed. */
export interface Media {
  readonly schema?: unknown;
  example?: unknown;
}

export interface Response {
  description?: string;
  content?: Record<string, Media>;
  headers?: Record<string, unknown>;
}

export interface Operation {
  operationId?: string;
  'x-audience'?: string;
  readonly security?: readonly unknown[];
  readonly parameters?: readonly { readonly in: string; name: string }[];
  readonly requestBody?: { readonly content?: Record<string, Media> };
  responses: Record<string, Response | { readonly $ref: string }>;
}
