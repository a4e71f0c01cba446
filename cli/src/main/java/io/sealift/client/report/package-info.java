/**
 * Types through which the client library reports to a command: failures with exit codes, progress,
 * and formatted sizes and durations. Nothing here prints.
 */
@NullMarked
package io.sealift.client.report;

import org.jspecify.annotations.NullMarked;
