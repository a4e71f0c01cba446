/**
 * Fetches a segment from another region's agents, as a patch or as whole blocks. Like a segmented
 * downloader such as aria2, it uses HTTP range requests, resumes after a broken connection, and
 * opens parallel connections on a high-latency link. The source is not trusted: each block is
 * checked against the digest.
 */
@NullMarked
package io.sealift.agent.pull;

import org.jspecify.annotations.NullMarked;
