// Creates, tags, describes and disables a key.
'use strict';

const assert = require('node:assert/strict');
const {
  CreateKeyRequest,
  DescribeKeyRequest,
  DisableKeyRequest,
  ListKeysRequest,
  ListResourceTagsRequest,
  TagResourceRequest,
} = require('@alicloud/kms20160120');
const { kms } = require('./cluster');

async function main() {
  const west = kms('west');
  const { keyMetadata } = await west.createKey(new CreateKeyRequest({ description: 'by Node.js' }));
  const { keyId } = keyMetadata;

  await west.tagResource(
    new TagResourceRequest({ keyId, tags: JSON.stringify([{ TagKey: 'team', TagValue: 'web' }]) }),
  );
  await west.disableKey(new DisableKeyRequest({ keyId }));

  const described = (await west.describeKey(new DescribeKeyRequest({ keyId }))).keyMetadata;
  assert.equal(described.description, 'by Node.js');
  assert.equal(described.keyState, 'Disabled');
  const { tags } = await west.listResourceTags(new ListResourceTagsRequest({ keyId }));
  assert.deepEqual(tags.tag.map(({ tagKey, tagValue }) => [tagKey, tagValue]), [['team', 'web']]);
  const keysOf = async (region) =>
    (await kms(region).listKeys(new ListKeysRequest({ pageSize: 100 }))).keys.key.map((key) => key.keyId);
  assert.ok((await keysOf('west')).includes(keyId));
  assert.ok(!(await keysOf('north')).includes(keyId));
}

main();
