/** {@code lodestone console} and its subcommand. */
package io.lodestone.cli.console;
