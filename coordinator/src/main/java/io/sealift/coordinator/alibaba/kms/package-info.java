/**
 * The actions of Alibaba Cloud's Key Management Service (KMS) API, version 2016-01-20. They handle
 * only metadata, because key material never leaves the agents of its region.
 */
@NullMarked
package io.sealift.coordinator.alibaba.kms;

import org.jspecify.annotations.NullMarked;
