/** The platforms of function agents: what their folders hold, and how their makers' tools deploy them. */
import { stringify } from 'yaml';

export interface Platform {
  readonly title: string;
  /** All functions of one provider share a network, and so one vote. */
  readonly group: string;
  readonly code: string;
  readonly deploy: string;
  readonly placeHelp: string;
  /** The files beside the code, by path. `place` is the provider's name of a location. */
  files(name: string, place: string | undefined): Record<string, string>;
}

/** The longest timeout of a check, and time to start. */
const LAMBDA_TIMEOUT_S = 315;

export const PLATFORMS = {
  lambda: {
    title: 'AWS Lambda',
    group: 'aws',
    code: 'function/index.mjs',
    deploy: 'sam deploy',
    placeHelp: 'AWS region, such as eu-west-1 (that of your AWS profile)',
    files: (name, place) => ({
      'template.yaml': stringify({
        Transform: 'AWS::Serverless-2016-10-31',
        Resources: {
          Agent: {
            Type: 'AWS::Serverless::Function',
            Properties: {
              CodeUri: 'function/',
              Handler: 'index.handler',
              Runtime: 'nodejs26.x',
              MemorySize: 512,
              Timeout: LAMBDA_TIMEOUT_S,
              // The function checks the signature of each job itself.
              FunctionUrlConfig: { AuthType: 'NONE' },
              Environment: { Variables: { TM_JOBS_TABLE: { Ref: 'Jobs' } } },
              Policies: [{ DynamoDBWritePolicy: { TableName: { Ref: 'Jobs' } } }],
            },
          },
          Jobs: {
            Type: 'AWS::DynamoDB::Table',
            Properties: {
              AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
              KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
              // Provisioned capacity is what the free tier covers.
              ProvisionedThroughput: { ReadCapacityUnits: 1, WriteCapacityUnits: 2 },
              TimeToLiveSpecification: { AttributeName: 'expires', Enabled: true },
            },
          },
        },
        Outputs: { Url: { Value: { 'Fn::GetAtt': ['AgentUrl', 'FunctionUrl'] } } },
      }),
      'samconfig.toml': [
        'version = 0.1',
        '[default.deploy.parameters]',
        `stack_name = "trustmonitor-${name}"`,
        'resolve_s3 = true',
        'capabilities = "CAPABILITY_IAM"',
        ...(place === undefined ? [] : [`region = ${JSON.stringify(place)}`]),
        '',
      ].join('\n'),
    }),
  },
  workers: {
    title: 'Cloudflare Workers',
    group: 'cloudflare',
    code: 'function/worker.mjs',
    deploy: 'npx wrangler deploy',
    placeHelp: 'run near this cloud region, such as aws:us-east-1 (near the server)',
    files: (name, place) => {
      const config = {
        name: `trustmonitor-${name}`,
        main: 'function/worker.mjs',
        no_bundle: true,
        compatibility_date: '2026-01-01',
        // Without the second, a request to a site in the same account would skip Cloudflare's front door.
        compatibility_flags: ['nodejs_compat', 'global_fetch_strictly_public'],
        workers_dev: true,
        durable_objects: { bindings: [{ name: 'JOBS', class_name: 'TakenJob' }] },
        // The free plan has only objects that are stored in SQLite.
        migrations: [{ tag: 'v1', new_sqlite_classes: ['TakenJob'] }],
        ...(place !== undefined && { placement: { region: place } }),
      };
      return { 'wrangler.json': `${JSON.stringify(config, null, 2)}\n` };
    },
  },
} satisfies Record<string, Platform>;
