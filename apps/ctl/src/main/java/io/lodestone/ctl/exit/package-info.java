/**
 * How a command fails: {@link io.lodestone.ctl.exit.CtlFailure} has the message and etcdctl's exit
 * code.
 */
package io.lodestone.ctl.exit;
