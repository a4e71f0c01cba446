package io.sealift.coordinator.tunnel;

import io.sealift.model.RegionId;
import io.sealift.protocol.view.SiteMessage;
import java.util.function.BiConsumer;

/**
 * What tunnels can reach in this cluster.
 *
 * @param siteSender sends a message to a region's agents
 */
public record ClusterTunnels(LocalTargets local, BiConsumer<RegionId, SiteMessage> siteSender) {}
