/**
 * The shell of {@code lodestone ctl}. Start at {@link io.lodestone.ctl.shell.CtlShell}. Commands
 * run on the thread that reads the lines, and each watch on one of its own. All output passes a
 * {@code TerminalSafeOutput}, so that no text of users can control the terminal.
 */
package io.lodestone.ctl.shell;
