package io.sealift.runtime.config;

import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Settings that are passed on to a library, such as Kafka's client, without being declared. All
 * keys with one prefix are accepted as text.
 *
 * @param prefix ends with a dot, for example {@code kafka.client.}
 * @param validator takes a key without the prefix and its value, and returns why operators may not
 *     set it. Must not quote the value, which may be secret
 */
public record PassThroughKeys(
    String prefix, BiFunction<String, String, Optional<String>> validator) {}
