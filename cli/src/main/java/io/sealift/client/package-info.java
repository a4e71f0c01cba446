/** Finds a cluster, and calls its REST API with an access key. Contains no commands. */
@NullMarked
package io.sealift.client;

import org.jspecify.annotations.NullMarked;
