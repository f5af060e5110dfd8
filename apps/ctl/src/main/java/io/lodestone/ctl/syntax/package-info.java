/**
 * Reads and writes flags, numbers, durations and quoted strings as Go's libraries do, since scripts
 * for etcdctl rely on their rules. Start at {@link io.lodestone.ctl.syntax.FlagParser}. Arguments
 * are bytes, as keys are.
 */
package io.lodestone.ctl.syntax;
