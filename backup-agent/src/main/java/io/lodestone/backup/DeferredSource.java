package io.lodestone.backup;

import com.google.common.base.Suppliers;
import io.lodestone.api.LeaseId;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * A source that is chosen when it is first opened, since the choice needs an answer of the cluster.
 * A choice that fails is made again the next time. Thread-safe.
 */
@NullMarked
final class DeferredSource implements RevisionSource {
  private final Supplier<RevisionSource> chosen;

  DeferredSource(Supplier<RevisionSource> choice) {
    this.chosen = Suppliers.memoize(choice::get);
  }

  @Override
  public RevisionStream openAtBase(Reason reason) throws IOException, InterruptedException {
    return chosen.get().openAtBase(reason);
  }

  @Override
  public RevisionStream openAfter(long revision) throws IOException, InterruptedException {
    return chosen.get().openAfter(revision);
  }

  @Override
  public RevisionStream openAfter(long revision, Collection<LeaseId> leases)
      throws IOException, InterruptedException {
    return chosen.get().openAfter(revision, leases);
  }
}
