/**
 * Validates an import, and decides whether it is a new version or an existing one. Reads no disk.
 */
@NullMarked
package io.sealift.coordinator.policy.imports;

import org.jspecify.annotations.NullMarked;
