/**
 * Prints results in etcdctl's five formats. A command describes its result as a {@link
 * io.lodestone.ctl.output.CtlReply}; a {@link io.lodestone.ctl.output.Presentation} decides how
 * keys and tables look: byte for byte as from etcdctl, or for a person in the shell.
 */
package io.lodestone.ctl.output;
