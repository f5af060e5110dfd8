package io.lodestone.inspect;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.TruncatedDataException;
import io.lodestone.api.UnsupportedFormatException;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.inspections.InspectionRecords;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last 100 runs of inspections of each lineage, kept in its repository. They are encrypted if
 * the repository is. Thread-safe.
 */
public final class InspectionHistory {
  private static final Logger LOG = LoggerFactory.getLogger(InspectionHistory.class);

  private final Repository repository;

  /**
   * @param repository the caller closes it
   */
  public InspectionHistory(Repository repository) {
    this.repository = repository;
  }

  /**
   * Stores a run, which is durable when this returns, and deletes the oldest beyond 100. Texts are
   * cut to 2,000 characters.
   */
  public void add(Lineage lineage, InspectionRun run) throws IOException {
    new InspectionRecords(repository, lineage).add(StoredRun.encode(run));
  }

  /**
   * At most {@code limit} runs, the one that was added last first. A record that is damaged or of a
   * later format is logged and skipped. Fails with a hint if the key of a record is missing.
   */
  public List<InspectionRun> newest(Lineage lineage, int limit) throws IOException {
    return newest(
        lineage,
        limit,
        failure ->
            LOG.atWarn()
                .addKeyValue("reason", FailureText.reason(failure))
                .log("skipping an inspection record that cannot be read"));
  }

  /** The same, but passes the reason for each skipped record to {@code skipped}. */
  public List<InspectionRun> newest(
      Lineage lineage, int limit, Consumer<LodestoneException> skipped) throws IOException {
    List<InspectionRun> runs = new ArrayList<>();
    for (String name : new InspectionRecords(repository, lineage).newestFirst()) {
      if (runs.size() >= limit) {
        break;
      }
      try {
        Optional<ByteString> findings = new InspectionRecords(repository, lineage).read(name);
        findings.ifPresent(json -> runs.add(StoredRun.decode(name, json)));
      } catch (CorruptDataException | TruncatedDataException | UnsupportedFormatException e) {
        skipped.accept(e);
      }
    }
    return List.copyOf(runs);
  }
}
