/**
 * The wire protocol of Alibaba Cloud's RPC interfaces: request signatures (ACS3-HMAC-SHA256 and the
 * legacy HMAC-SHA1), parameters, and responses in JSON or XML. Contains no actions.
 */
@NullMarked
package io.sealift.coordinator.alibaba.rpc;

import org.jspecify.annotations.NullMarked;
