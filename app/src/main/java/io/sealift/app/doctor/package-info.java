/**
 * {@code sealift doctor}: detects the Sealift services and logins on this machine, checks their
 * health, and can write a bug report. It repairs nothing.
 */
@NullMarked
package io.sealift.app.doctor;

import org.jspecify.annotations.NullMarked;
