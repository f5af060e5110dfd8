/**
 * What all commands have in common: a {@link io.lodestone.ctl.command.CommandNode} defines one, the
 * {@link io.lodestone.ctl.command.CommandRunner} finds and runs it, and an {@link
 * io.lodestone.ctl.command.Invocation} gives it its arguments, its cluster and its output. A
 * command runs on the caller's thread, and an interrupt asks it to stop.
 */
package io.lodestone.ctl.command;
