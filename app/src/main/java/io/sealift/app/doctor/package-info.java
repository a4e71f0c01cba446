/**
 * {@code sealift doctor}: finds what this machine does, checks it, and writes the report. It
 * changes nothing else.
 */
@NullMarked
package io.sealift.app.doctor;

import org.jspecify.annotations.NullMarked;
