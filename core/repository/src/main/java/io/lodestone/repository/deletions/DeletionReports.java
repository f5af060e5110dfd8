package io.lodestone.repository.deletions;

import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.notes.LineageNotes;
import io.lodestone.repository.notes.Mark;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Stores the mass deletions that agents have reported in a lineage, and their rule. Thread-safe.
 */
public record DeletionReports(Repository repository, Lineage lineage) {
  /** The description of a deletion that has a mark, but no report. */
  private static final String UNNAMED = "many keys were deleted";

  private static final String INCIDENTS = "deletions";
  private static final String RULES = "deletion-rules";
  private static final int MOST_LISTED = 10;

  public void add(DeletionIncident incident) throws IOException {
    notes().append(INCIDENTS, incident);
  }

  /** Returns the last reports, the oldest first. Reads no part of the log. */
  public List<DeletionIncident> list() throws IOException {
    NavigableMap<Long, DeletionIncident> reports = new TreeMap<>(byRevision());
    for (Mark mark : new Marks(repository.log(lineage)).list()) {
      if (mark.until().isPresent()) {
        reports.putIfAbsent(
            mark.revision(), new DeletionIncident(mark.revision(), mark.markedAt(), UNNAMED));
      }
    }
    return reports.values().stream().skip(Math.max(0, reports.size() - MOST_LISTED)).toList();
  }

  /** Returns the last reports by their revision, without the marks that lack one. */
  public Map<Long, DeletionIncident> byRevision() throws IOException {
    return notes().newest(INCIDENTS, DeletionIncident.class, MOST_LISTED).stream()
        .collect(
            Collectors.toMap(
                DeletionIncident::revision, report -> report, (newer, older) -> newer));
  }

  /** Returns the rule of the last agent, or else the default. */
  DeletionRule rule() throws IOException {
    return notes().newest(RULES, DeletionRule.class, 1).stream()
        .findFirst()
        .orElse(DeletionRule.DEFAULT);
  }

  public void setRule(DeletionRule rule) throws IOException {
    if (!rule.equals(rule())) {
      notes().append(RULES, rule);
    }
  }

  private LineageNotes notes() {
    return new RepositorySource(repository, lineage).notes();
  }
}
