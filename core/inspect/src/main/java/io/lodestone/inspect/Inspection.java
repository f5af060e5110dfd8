package io.lodestone.inspect;

import java.io.IOException;
import java.util.List;

/** Checks one aspect of a cluster or of its backups. Changes nothing. */
public interface Inspection {
  /** The inspection's name in one word, for example {@code health}. */
  String name();

  /**
   * The findings, at least one. What could not be checked is a finding too; this fails only if the
   * cluster does not answer at all.
   */
  List<InspectionFinding> inspect() throws IOException, InterruptedException;
}
