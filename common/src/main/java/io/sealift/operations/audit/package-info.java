/**
 * The audit log: who did what with which key, and the outcome. Each record is one line of JSON,
 * separate from the application log. Records contain no secrets, no names that users give to
 * objects, and no data.
 */
@NullMarked
package io.sealift.operations.audit;

import org.jspecify.annotations.NullMarked;
