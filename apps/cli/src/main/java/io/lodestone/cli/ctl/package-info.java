/** Starts {@code lodestone ctl}, which parses its own command line. */
package io.lodestone.cli.ctl;
