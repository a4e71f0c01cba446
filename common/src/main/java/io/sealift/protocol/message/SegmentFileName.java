package io.sealift.protocol.message;

import io.sealift.model.AttemptId;

/** Identifies the file that one attempt wrote for a segment. */
public record SegmentFileName(int segment, AttemptId attempt) {}
