/** The part of Terraform's plugin protocol 6 that the provider uses. Only the fields' numbers are on the wire. */

export const MESSAGES = `
syntax = "proto3";
message Empty {}
message Value { bytes msgpack = 1; }
message Step { string name = 1; }
message Path { repeated Step steps = 1; }
message Diagnostic { int32 severity = 1; string summary = 2; string detail = 3; Path path = 4; }

message Attribute {
  string name = 1; bytes type = 2; string description = 3;
  bool required = 4; bool optional = 5; bool computed = 6; bool sensitive = 7;
}
message Nested { string name = 1; Block block = 2; int32 nesting = 3; }
message Block { repeated Attribute attributes = 2; repeated Nested blocks = 3; string description = 4; }
message Schema { Block block = 2; }
message Capabilities { bool plansDestroy = 1; bool isSchemaOptional = 2; }
message Schemas {
  Schema provider = 1; map<string, Schema> resources = 2; map<string, Schema> dataSources = 3;
  Capabilities capabilities = 6;
}

message Configure { Value config = 2; }
message Subject { string type = 1; Value value = 2; bytes memo = 3; }
message Checked { repeated Diagnostic diagnostics = 1; }
message Saved { bytes json = 1; }
message Upgrade { string type = 1; Saved saved = 3; }
message State { Value state = 1; repeated Diagnostic diagnostics = 2; bytes memo = 3; }
message Change { string type = 1; Value prior = 2; Value planned = 3; Value config = 4; bytes memo = 5; }
message Planned { Value state = 1; repeated Path replacedBy = 2; bytes memo = 3; repeated Diagnostic diagnostics = 4; }
message Applied { Value state = 1; bytes memo = 2; repeated Diagnostic diagnostics = 3; }
message Import { string type = 1; string id = 2; }
message Imported { repeated Subject resources = 1; repeated Diagnostic diagnostics = 2; }

service Provider {
  rpc GetProviderSchema(Empty) returns (Schemas);
  rpc ValidateProviderConfig(Empty) returns (Empty);
  rpc ConfigureProvider(Configure) returns (Checked);
  rpc ValidateResourceConfig(Subject) returns (Checked);
  rpc UpgradeResourceState(Upgrade) returns (State);
  rpc ReadResource(Subject) returns (State);
  rpc PlanResourceChange(Change) returns (Planned);
  rpc ApplyResourceChange(Change) returns (Applied);
  rpc ImportResourceState(Import) returns (Imported);
  rpc ValidateDataResourceConfig(Empty) returns (Empty);
  rpc ReadDataSource(Subject) returns (State);
  rpc StopProvider(Empty) returns (Empty);
}
service GRPCController { rpc Shutdown(Empty) returns (Empty); }
`;

export const SEVERITY = { error: 1, warning: 2 } as const;
export const SINGLE_BLOCK = 1;

export interface Value {
  readonly msgpack: Uint8Array;
}

export interface Subject {
  readonly value: Value;
  readonly memo: Uint8Array;
}

export interface Change {
  readonly prior: Value;
  readonly planned: Value;
  readonly config: Value;
  readonly memo: Uint8Array;
}

export interface Step {
  readonly name: string;
}

export interface Diagnostic {
  readonly severity: number;
  readonly summary: string;
  readonly detail: string;
  readonly path?: { readonly steps: readonly Step[] };
}

/** By the names of a service's methods. */
export type Handlers = Readonly<Record<string, (request: never) => object | Promise<object>>>;
