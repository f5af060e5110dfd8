/** {@code lodestone proxy} with its subcommands, and {@code lodestone gateway}. */
package io.lodestone.cli.proxy;
