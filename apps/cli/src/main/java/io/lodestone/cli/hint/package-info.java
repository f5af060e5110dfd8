/**
 * Adds the flags and commands of this program to the hints of the libraries. Start with {@link
 * Hints}.
 */
package io.lodestone.cli.hint;
