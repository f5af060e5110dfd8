/**
 * The console's settings: the clusters of an agent's settings file, and its section {@code
 * console}. Start at {@link io.lodestone.console.config.ConsoleConfigFile}. All types are
 * immutable.
 */
package io.lodestone.console.config;
