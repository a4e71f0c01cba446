/**
 * The basic types of image copying: ids, geometry and failure codes. Uses no library except JSON
 * annotations.
 *
 * <p>The terms follow Alibaba Cloud's ECS. An account owns <em>images</em>. An image belongs to one
 * region, and has one <em>snapshot</em> for each disk. A snapshot is divided into segments, the
 * unit of copying, and these into blocks, the unit of encryption. A <em>job</em> is split into
 * tasks, and each try at a task is an attempt.
 */
@NullMarked
package io.sealift.model;

import org.jspecify.annotations.NullMarked;
