/**
 * The settings of a server's ports: {@link io.lodestone.ports.config.ListenerConfig}. Immutable.
 */
@NullMarked
package io.lodestone.ports.config;

import org.jspecify.annotations.NullMarked;
