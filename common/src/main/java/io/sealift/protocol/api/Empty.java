package io.sealift.protocol.api;

public record Empty() {}
