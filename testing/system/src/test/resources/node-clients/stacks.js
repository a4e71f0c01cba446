// Copies an image to two regions with a stack, and deletes the copies with the stack.
'use strict';

const assert = require('node:assert/strict');
const { DescribeImagesRequest } = require('@alicloud/ecs20140526');
const {
  CreateStackRequest,
  CreateStackRequestParameters,
  DeleteStackRequest,
  GetStackRequest,
  ListStacksRequest,
} = require('@alicloud/ros20190910');
const { ecs, ros, until } = require('./cluster');

async function main(imageId) {
  const client = ros();
  const parameters = {
    ImageId: imageId,
    DestinationImageName: 'stacked_by_node',
    Destinations: JSON.stringify([{ DestinationRegionId: 'south' }, { DestinationRegionId: 'west', Encrypted: true }]),
  };
  const { body } = await client.createStack(
    new CreateStackRequest({
      regionId: 'north',
      stackName: 'by-node',
      templateId: 'copy-images',
      parameters: Object.entries(parameters).map(
        ([parameterKey, parameterValue]) => new CreateStackRequestParameters({ parameterKey, parameterValue }),
      ),
    }),
  );
  const stack = { regionId: 'north', stackId: body.stackId };
  const read = async () => (await client.getStack(new GetStackRequest(stack))).body;
  const copies = async (region) => {
    const named = new DescribeImagesRequest({ regionId: region, imageName: 'stacked_by_node' });
    return (await ecs().describeImages(named)).body.images.image.length;
  };

  await until('CREATE_COMPLETE', async () => (await read()).status);
  assert.equal((await read()).stackName, 'by-node');
  assert.equal(await copies('south'), 1);
  assert.equal(await copies('west'), 1);
  const stacks = await client.listStacks(new ListStacksRequest({ regionId: 'north', stackName: ['by-node'] }));
  assert.deepEqual(stacks.body.stacks.map((found) => found.stackId), [body.stackId]);

  await client.deleteStack(new DeleteStackRequest(stack));
  await until('DELETE_COMPLETE', async () => (await read()).status);
  assert.equal(await copies('south'), 0);
  assert.equal(await copies('west'), 0);
}

main(process.argv[2]);
