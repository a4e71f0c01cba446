/**
 * The routes, requests and answers of the REST API, which the coordinator and the command line
 * share, and the reasons for refusals. Knows nothing of the cluster's state.
 */
@NullMarked
package io.sealift.protocol.api;

import org.jspecify.annotations.NullMarked;
