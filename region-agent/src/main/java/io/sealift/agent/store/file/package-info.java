/**
 * The store in a directory that the agents of a region share: its paths, locks, identity file and
 * garbage collection. No other package builds a path of the store.
 */
@NullMarked
package io.sealift.agent.store.file;

import org.jspecify.annotations.NullMarked;
