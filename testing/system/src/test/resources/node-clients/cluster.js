// The official clients, with the address of a cluster.
'use strict';

const dns = require('node:dns');
const { setTimeout: sleep } = require('node:timers/promises');

const { hostname, host, port } = new URL(process.env.SEALIFT_ENDPOINT);
const account = {
  accessKeyId: process.env.SEALIFT_ACCESS_KEY_ID,
  accessKeySecret: process.env.SEALIFT_ACCESS_KEY_SECRET,
  protocol: 'http',
  readTimeout: 30_000, // The default of 3 s is too short for a busy machine.
};

// The KMS client sends no region, so its host name must contain the region. Users have such names in their DNS.
const DOMAIN = '.sealift.test';
const lookup = dns.lookup;
dns.lookup = (name, ...rest) => lookup(name.endsWith(DOMAIN) ? hostname : name, ...rest);

function client(sdk) {
  const { $OpenApiUtil } = require('@alicloud/openapi-core');
  return new sdk.default(new $OpenApiUtil.Config({ ...account, endpoint: host }));
}

exports.ecs = () => client(require('@alicloud/ecs20140526'));

exports.ros = () => client(require('@alicloud/ros20190910'));

exports.kms = (region) => {
  const { Config } = require('@alicloud/rpc-client');
  const { default: Kms } = require('@alicloud/kms20160120');
  return new Kms(new Config({ ...account, endpoint: `kms.${region}${DOMAIN}:${port}` }));
};

// Reads until the value is the expected one, for at most a minute.
exports.until = async (expected, read) => {
  const deadline = Date.now() + 60_000;
  let value = await read();
  while (value !== expected) {
    if (Date.now() > deadline) {
      throw new Error(`still ${value}, not ${expected}`);
    }
    await sleep(200);
    value = await read();
  }
};
