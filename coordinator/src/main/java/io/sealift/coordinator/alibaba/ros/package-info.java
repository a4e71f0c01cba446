/**
 * A subset of Alibaba Cloud's Resource Orchestration Service (ROS), which creates a group of
 * resources (a stack) from a template, like AWS CloudFormation. Sealift supports only stacks that
 * copy one image to several regions.
 */
@NullMarked
package io.sealift.coordinator.alibaba.ros;

import org.jspecify.annotations.NullMarked;
