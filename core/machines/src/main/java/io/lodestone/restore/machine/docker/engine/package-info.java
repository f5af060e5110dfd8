/** Calls Docker, and describes its containers. Only {@code DockerEngine} runs its commands. */
@NullMarked
package io.lodestone.restore.machine.docker.engine;

import org.jspecify.annotations.NullMarked;
