/**
 * {@code lodestone ctl}: the commands of etcdctl 3.5, and a shell for them. Start at {@link
 * io.lodestone.ctl.Ctl}. Exit codes and standard output equal etcdctl's byte for byte, and so do
 * the messages for failures of the cluster. Help, and messages for wrong usage, are our own.
 */
package io.lodestone.ctl;
