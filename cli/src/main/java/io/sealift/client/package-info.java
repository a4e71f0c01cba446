/**
 * The client library behind the command line. It contains no commands.
 *
 * <p>A cluster's address and access key come from options, the environment or a saved context, as
 * in a kubeconfig. Each REST request carries an HMAC signature in Alibaba Cloud's ACS3 scheme, a
 * relative of AWS Signature Version 4. Idempotent requests are retried with backoff during an
 * outage. Disk data never passes through this API: the subpackages exchange it directly with
 * agents.
 */
@NullMarked
package io.sealift.client;

import org.jspecify.annotations.NullMarked;
