/** Facts about client settings and topics. Keeps out the broker. */
@NullMarked
package io.sealift.net.kafka;

import org.jspecify.annotations.NullMarked;
