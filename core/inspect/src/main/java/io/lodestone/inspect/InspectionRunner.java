package io.lodestone.inspect;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.inspect.InspectionRun.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs inspections one after another, and collects their findings. If an inspection fails, the
 * failure is a finding too. So a partly failed cluster is still described by the members that
 * answer. Confined to one thread.
 */
public final class InspectionRunner {
  private final List<Entry> entries = new ArrayList<>();
  private Optional<StoreException> missingLogin = Optional.empty();

  /** Runs the inspection now. */
  public void run(Inspection inspection) throws InterruptedException {
    try {
      inspection.inspect().forEach(finding -> add(inspection.name(), finding));
    } catch (LodestoneException | IOException | UncheckedIOException e) {
      if (e instanceof StoreException refused && refused.code() == ErrorCode.USER_EMPTY) {
        missingLogin = Optional.of(refused);
      }
      add(inspection.name(), InspectionFinding.unseen(inspection.name(), e));
    }
    // An interrupt makes requests fail, and those failures say nothing about the cluster.
    if (Thread.interrupted()) {
      throw new InterruptedException("inspection " + inspection.name() + " was interrupted");
    }
  }

  /** Adds a finding that the caller has made itself. */
  public void add(String inspection, InspectionFinding finding) {
    entries.add(new Entry(inspection, finding));
  }

  /** The findings so far, as a run that ended at {@code at}. */
  public InspectionRun result(Instant at) {
    return new InspectionRun(at, entries);
  }

  /** The cluster's refusal, if it needs a user and none was given. */
  public Optional<StoreException> missingLogin() {
    return missingLogin;
  }
}
