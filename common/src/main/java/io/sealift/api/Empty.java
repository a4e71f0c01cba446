package io.sealift.api;

public record Empty() {}
