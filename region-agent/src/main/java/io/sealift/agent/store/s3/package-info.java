/** The store in a bucket of an S3 server. */
@NullMarked
package io.sealift.agent.store.s3;

import org.jspecify.annotations.NullMarked;
