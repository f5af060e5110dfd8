/** Prints results, progress and help, as text or as JSON. Start with {@link Report}. */
package io.lodestone.cli.output;
