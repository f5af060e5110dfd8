/** {@code lodestone backup} and its subcommands. */
package io.lodestone.cli.backup;
