/** {@code lodestone migrate} and its subcommands. */
package io.lodestone.cli.migrate;
