/** DynamoDB's conditional `PutItem`, and the variables by which a Lambda in this process finds it. */
import { json } from 'node:stream/consumers';
import { startHttpTarget } from '@trustmonitor/testkit/targets';

interface Put {
  readonly TableName: string;
  readonly Item: { readonly id: { readonly S: string } };
  readonly ConditionExpression?: string;
}

const SIGNED = /^AWS4-HMAC-SHA256 Credential=TESTKEY\/\d{8}\/eu-west-1\/dynamodb\/aws4_request,/;

export async function startTable() {
  const items = new Set<string>();
  const state = { isFailing: false };
  const server = await startHttpTarget((request, response) => {
    const refuse = (status: number, type: string) =>
      response.writeHead(status).end(`{"__type":"com.amazonaws.dynamodb.v20120810#${type}"}`);
    void json(request).then((body) => {
      const { TableName, Item, ConditionExpression } = body as Put;
      const { authorization = '', 'x-amz-target': target } = request.headers;
      if (state.isFailing) return refuse(500, 'InternalServerError');
      if (!SIGNED.test(authorization)) return refuse(400, 'UnrecognizedClientException');
      if (target !== 'DynamoDB_20120810.PutItem') return refuse(400, 'UnknownOperationException');
      if (TableName !== 'jobs') return refuse(400, 'ResourceNotFoundException');
      if (ConditionExpression === 'attribute_not_exists(id)' && items.has(Item.id.S)) {
        return refuse(400, 'ConditionalCheckFailedException');
      }
      items.add(Item.id.S);
      return response.end('{}');
    });
  });
  Object.assign(process.env, {
    TM_JOBS_TABLE: 'jobs',
    AWS_ENDPOINT_URL_DYNAMODB: server.url,
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'TESTKEY',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_SESSION_TOKEN: 'test',
  });
  return Object.assign(state, { close: () => server.close() });
}
