/**
 * The part of Alibaba Cloud's Elastic Compute Service (ECS) API, version 2014-05-26, that is needed
 * to copy images. The wire protocol is in {@code alibaba.rpc}, and the engine decides all changes.
 */
@NullMarked
package io.sealift.coordinator.alibaba.ecs;

import org.jspecify.annotations.NullMarked;
