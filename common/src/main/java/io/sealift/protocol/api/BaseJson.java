package io.sealift.protocol.api;

/**
 * An existing image or snapshot in the target region whose data a transfer reuses instead of
 * sending it again.
 *
 * @param id of the image, or of the snapshot if it belongs to no image
 * @param name as {@code web:3}, or {@code ACCOUNT/web:3} for a shared image; else the id
 */
public record BaseJson(String id, String name) {}
