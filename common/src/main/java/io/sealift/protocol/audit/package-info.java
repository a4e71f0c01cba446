/**
 * The records of the audit log, and the search for them. Writing and reading its files belongs in
 * {@code operations.audit}.
 */
@NullMarked
package io.sealift.protocol.audit;

import org.jspecify.annotations.NullMarked;
