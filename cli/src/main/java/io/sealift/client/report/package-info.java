/**
 * How work reports to its caller: failures with their exit codes, progress, and amounts in words.
 * Nothing here prints.
 */
@NullMarked
package io.sealift.client.report;

import org.jspecify.annotations.NullMarked;
