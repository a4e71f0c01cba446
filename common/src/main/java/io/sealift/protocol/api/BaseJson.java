package io.sealift.protocol.api;

/**
 * The image or snapshot in a target region that a transfer takes data from. That data is not sent.
 *
 * @param id of the image, or of the snapshot if it belongs to no image
 * @param name as {@code web:3}, or {@code ACCOUNT/web:3} for a shared image; else the id
 */
public record BaseJson(String id, String name) {}
