package io.lodestone.operator.backup;

import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.backup.metrics.ClusterMetrics;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.verdict.BackupVerdict;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Gives tests in other packages the verdict from which the operator sets its conditions. */
@NullMarked
public final class OperatorVerdicts {
  private OperatorVerdicts() {}

  /** Returns the verdict of an operator whose agent is not writing. */
  public static BackupVerdict of(
      ClusterSettings settings, Lineage lineage, Optional<ClusterMetrics.Stored> last)
      throws IOException {
    return StoredVerdict.read(settings, lineage, last)
        .judged(Optional.empty(), Optional.empty(), Instant.now());
  }
}
