/**
 * The {@code sealift} command line, built on picocli. Commands have the form "noun verb", as in
 * Docker, and choose their cluster from saved contexts, as kubectl does.
 *
 * <p>This package assembles the command tree. Each command in the subpackages parses its options,
 * calls {@code io.sealift.client}, and prints either text or one JSON object. Notes and progress go
 * to standard error.
 */
@NullMarked
package io.sealift.cli;

import org.jspecify.annotations.NullMarked;
