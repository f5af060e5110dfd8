/**
 * The commands that look after a cluster: members, endpoints, alarms, compaction, snapshots and
 * load checks.
 */
package io.lodestone.ctl.admin;
