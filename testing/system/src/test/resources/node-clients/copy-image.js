// Copies an image, encrypted with a customer key, and finds the copy by its tags.
'use strict';

const assert = require('node:assert/strict');
const {
  CopyImageRequest,
  CopyImageRequestTag,
  DescribeImagesRequest,
  DescribeImagesRequestTag,
  DescribeSnapshotsRequest,
  TagResourcesRequest,
  TagResourcesRequestTag,
} = require('@alicloud/ecs20140526');
const { CreateKeyRequest } = require('@alicloud/kms20160120');
const { ecs, kms, until } = require('./cluster');

async function main(imageId) {
  const client = ecs();
  const { keyMetadata } = await kms('west').createKey(new CreateKeyRequest({}));
  await client.tagResources(
    new TagResourcesRequest({
      regionId: 'north',
      resourceType: 'image',
      resourceId: [imageId],
      tag: [new TagResourcesRequestTag({ key: 'team', value: 'web' })],
    }),
  );

  const { body } = await client.copyImage(
    new CopyImageRequest({
      regionId: 'north',
      imageId,
      destinationRegionId: 'west',
      destinationImageName: 'copied_by_node',
      encrypted: true,
      KMSKeyId: keyMetadata.keyId,
      tag: [new CopyImageRequestTag({ key: 'tier', value: '1' })],
    }),
  );

  const tagged = new DescribeImagesRequest({
    regionId: 'west',
    status: 'Waiting,Creating,Available,CreateFailed',
    tag: [
      new DescribeImagesRequestTag({ key: 'team', value: 'web' }),
      new DescribeImagesRequestTag({ key: 'tier', value: '1' }),
    ],
  });
  const find = async () => (await client.describeImages(tagged)).body.images.image;
  await until('Available', async () => (await find())[0].status);
  const images = await find();
  assert.deepEqual(images.map((image) => image.imageId), [body.imageId]);
  assert.equal(images[0].imageName, 'copied_by_node');
  const snapshots = await client.describeSnapshots(
    new DescribeSnapshotsRequest({
      regionId: 'west',
      snapshotIds: JSON.stringify([images[0].diskDeviceMappings.diskDeviceMapping[0].snapshotId]),
    }),
  );
  assert.equal(snapshots.body.snapshots.snapshot[0].KMSKeyId, keyMetadata.keyId);
}

main(process.argv[2]);
