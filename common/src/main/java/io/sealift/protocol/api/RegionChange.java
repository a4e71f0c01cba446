package io.sealift.protocol.api;

import io.sealift.runtime.json.JsonFlag;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * New settings of a region. Absent values remain unchanged.
 *
 * @param via the hub from which the region fetches, or "none"
 * @param maxBytesPerSecond what the region may receive outside the time windows of its bandwidth
 *     calendar: 0 for nothing, or at least 65536
 * @param unlimited true removes that limit
 * @param windows replace all windows; at most 50
 * @param zone the time zone of all windows
 * @param scrubEverySeconds 0 to 31622400 seconds between the starts of two scrubs; 0 disables
 *     scrubbing
 * @param scrubBytesPerSecond the maximum read rate of a scrub; at least 1048576
 * @param maxOfflineSeconds 60 to 31622400 seconds that the site serves its hosts without a
 *     coordinator; 0 removes the limit
 * @param maxSendBytesPerSecond what the region may send to other regions outside the time windows
 *     for sending: 0 for nothing, or at least 65536
 * @param sendUnlimited true removes the limit for sending outside these windows
 * @param sendWindows replace all windows for sending; at most 50
 */
@RecordBuilder
public record RegionChange(
    Optional<String> via,
    Optional<Long> maxBytesPerSecond,
    @JsonFlag boolean unlimited,
    Optional<List<BandwidthCalendar.RateWindow>> windows,
    Optional<String> zone,
    Optional<Long> scrubEverySeconds,
    Optional<Long> scrubBytesPerSecond,
    Optional<Long> maxOfflineSeconds,
    Optional<Long> maxSendBytesPerSecond,
    @JsonFlag boolean sendUnlimited,
    Optional<List<BandwidthCalendar.RateWindow>> sendWindows) {}
