/**
 * The routes, requests and answers of the REST API, which the coordinator and the command line
 * share, and the reasons for refusals. Knows nothing of the cluster's state.
 *
 * <p>Each endpoint is a typed {@code ApiRoute} constant, so the compiler keeps server and client in
 * step. The OpenAPI description is generated from these records and their Javadoc.
 */
@NullMarked
package io.sealift.protocol.api;

import org.jspecify.annotations.NullMarked;
