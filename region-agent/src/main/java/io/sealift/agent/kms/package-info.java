/**
 * The key service of a region, as agents use it: creates, wraps and unwraps data keys. The model is
 * envelope encryption with an encryption context, as in AWS KMS: the region's keys never leave the
 * service, and callers store only wrapped data keys. This package does not know sealed blocks, or
 * where the wrapping keys are stored.
 */
@NullMarked
package io.sealift.agent.kms;

import org.jspecify.annotations.NullMarked;
