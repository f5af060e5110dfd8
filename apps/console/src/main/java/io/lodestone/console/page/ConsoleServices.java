package io.lodestone.console.page;

import io.lodestone.console.action.Actions;
import io.lodestone.console.action.Jobs;
import io.lodestone.console.audit.AuditLog;
import io.lodestone.console.deletions.RecentDeletions;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.monitor.Fleet;

/** What pages read from, and act through. */
public record ConsoleServices(
    Fleet fleet,
    KeyReader keys,
    Actions actions,
    Jobs jobs,
    AuditLog audit,
    RecentDeletions deletions) {}
