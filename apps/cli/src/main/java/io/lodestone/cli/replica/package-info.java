/** {@code lodestone replica} and its subcommands. */
package io.lodestone.cli.replica;
