/** {@code lodestone restore} and its subcommands. */
package io.lodestone.cli.restore;
