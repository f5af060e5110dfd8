/**
 * The {@code lodestone} program: what people type and see. Start at {@link Lodestone}; {@link
 * Commands} lists all commands. Each has a package, and a class that parses its options, calls the
 * job's library and prints a {@code Report}. No other module prints.
 */
package io.lodestone.cli;
