// Cancels a copy that still runs.
'use strict';

const assert = require('node:assert/strict');
const { CancelCopyImageRequest, CopyImageRequest, DescribeImagesRequest } = require('@alicloud/ecs20140526');
const { ecs } = require('./cluster');

async function main(imageId) {
  const client = ecs();
  const { body } = await client.copyImage(
    new CopyImageRequest({ regionId: 'north', imageId, destinationRegionId: 'south' }),
  );
  const copy = { regionId: 'south', imageId: body.imageId };
  const look = new DescribeImagesRequest({ ...copy, status: 'Waiting,Creating,Available,CreateFailed' });
  const find = async () => (await client.describeImages(look)).body.images.image;
  assert.equal((await find()).length, 1);

  await client.cancelCopyImage(new CancelCopyImageRequest(copy));

  assert.deepEqual(await find(), []);
}

main(process.argv[2]);
