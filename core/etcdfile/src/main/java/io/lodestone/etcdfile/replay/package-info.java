/**
 * etcd's state machine as far as a log's entries need it: transactions, leases, permissions and
 * alarms, applied to the few keys that they touch.
 *
 * <p>Start at {@link io.lodestone.etcdfile.replay.CommittedLogStream}. Apply is deterministic and
 * knows no clock; what etcd refuses while applying changes nothing. Confined to one thread.
 *
 * <p>The log is read as its clients were answered. etcd itself differs when it replays a log:
 * 3.4.23 and 3.5.30 refuse a transaction with a failing read but apply its writes at boot, and 3.4
 * lets nested puts bypass permissions and NOSPACE. Passwords that an etcd 3.4 log has in the clear
 * are hashed again. A deletion may touch millions of keys; those that do not fit in memory wait on
 * disk.
 */
package io.lodestone.etcdfile.replay;
