/** {@code lodestone inspect} and its subcommand. */
package io.lodestone.cli.inspect;
