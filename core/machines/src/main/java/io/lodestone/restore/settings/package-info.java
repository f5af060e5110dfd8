/**
 * Reads the agent's settings for the code below the agent: {@link
 * io.lodestone.restore.settings.AgentSettings}.
 */
@NullMarked
package io.lodestone.restore.settings;

import org.jspecify.annotations.NullMarked;
