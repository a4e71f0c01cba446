/** Runs a Kafka broker in this process, and connects to a broker as its operator. */
@NullMarked
package io.sealift.app.broker;

import org.jspecify.annotations.NullMarked;
