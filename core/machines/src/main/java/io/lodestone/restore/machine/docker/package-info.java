/**
 * Finds and controls etcd in a Docker container, with or without Compose. Start at {@code
 * DockerPlatform}.
 */
@NullMarked
package io.lodestone.restore.machine.docker;

import org.jspecify.annotations.NullMarked;
