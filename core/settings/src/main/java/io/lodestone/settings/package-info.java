/**
 * Reads settings files, and reports mistakes in them. A {@link YamlFile} is read as plain values,
 * or as {@link SettingsGroup}s that know the place of everything in them and collect all {@link
 * SettingsErrors} of a file, so that one run shows them all.
 *
 * <p>Confined to the thread that reads a file.
 */
package io.lodestone.settings;
