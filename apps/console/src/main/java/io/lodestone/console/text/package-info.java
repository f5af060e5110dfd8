/** Turns numbers, times, keys and commands into the text of pages. Stateless. */
package io.lodestone.console.text;
