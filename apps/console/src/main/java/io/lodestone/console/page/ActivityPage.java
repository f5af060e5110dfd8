package io.lodestone.console.page;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.lodestone.console.action.Job;
import io.lodestone.console.audit.AuditEntry;
import io.lodestone.console.monitor.Outage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The actions that run, the outages, and the end of the audit log, the newest first. The parameter
 * {@code text} keeps the entries that contain it.
 */
public record ActivityPage(
    List<Job> running, List<Outage> outages, List<AuditEntry> audit, @JsonIgnore String filter) {
  private static final int MOST_ENTRIES = 200;

  public static ActivityPage load(ConsoleRequest request) throws IOException {
    String filter = request.parameters().text("text").orElse("");
    return new ActivityPage(
        request.services().jobs().running(),
        request.services().fleet().outages(),
        request.services().audit().newest(MOST_ENTRIES, entry -> mentions(entry, filter)),
        filter);
  }

  /** Returns whether the log may have older entries. */
  public boolean isFull() {
    return audit.size() == MOST_ENTRIES;
  }

  private static boolean mentions(AuditEntry entry, String text) {
    return Stream.of(entry.user(), entry.cluster(), entry.action(), entry.subject())
        .anyMatch(field -> field.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT)));
  }

  /**
   * The entries without the starts of actions that have ended. A start alone was broken off, or
   * runs.
   */
  public List<AuditEntry> shown() {
    Multiset<AuditEntry> ended = HashMultiset.create();
    List<AuditEntry> shown = new ArrayList<>();
    for (AuditEntry entry : audit) {
      AuditEntry action = entry.ended(Instant.EPOCH, "", "");
      boolean start = entry.result().equals(AuditEntry.STARTED);
      if (!start) {
        ended.add(action);
      }
      if (!start || !ended.remove(action)) {
        shown.add(entry);
      }
    }
    return shown;
  }
}
