/**
 * The data that coordinators show: the state from the journal, live progress and estimates. Makes
 * no decisions.
 *
 * <p>This is the read side of CQRS. Each coordinator keeps a materialized view of the journal in
 * memory. The readers combine it with the agents' live reports, which are not durable, and convert
 * the result to the API's records.
 */
@NullMarked
package io.sealift.coordinator.query;

import org.jspecify.annotations.NullMarked;
