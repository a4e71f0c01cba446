/**
 * Reads and writes JSON: strictly for users, and tolerantly for data that a newer Sealift release
 * may have written. Knows no message type.
 */
@NullMarked
package io.sealift.runtime.json;

import org.jspecify.annotations.NullMarked;
