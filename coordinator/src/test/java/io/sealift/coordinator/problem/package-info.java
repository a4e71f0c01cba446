/** Tests of the messages about problems and releases. */
package io.sealift.coordinator.problem;
