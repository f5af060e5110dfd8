package io.lodestone.repository;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.objects.ObjectStore;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Copies lineages into a second repository, which it creates if there is none. Damage in one
 * lineage does not keep the others from being copied. The caller closes the original and the store.
 *
 * @param address that of {@code store}, which the original records for readers that meet damage
 * @param lineages the older ones first
 * @param settings their progress counts the bytes of all lineages
 */
@NullMarked
public record RepositoryCopy(
    Repository original,
    List<Lineage> lineages,
    ObjectStore store,
    String address,
    EncryptionRule encryption,
    RepositoryCopySettings settings)
    implements Operation<Plan, RepositoryCopy.Result> {

  /**
   * What became of each lineage, in their order.
   *
   * @param damaged those that were copied only up to their damage
   */
  public record Result(
      Map<Lineage, RepositoryCopyReport> copied, Map<Lineage, LodestoneException> damaged) {}

  @Override
  public Plan plan() throws IOException {
    return new Plan.Simple(
        List.of(new Target.Backup(store.location()), new Target.Backup(original.location())),
        encryption.harmsOfCopy(original, store));
  }

  @Override
  public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
    consent.require(encryption.harmsOfCopy(original, store));
    Repository copy = Repository.openOrCreate(store, original.cipher());
    Map<Lineage, RepositoryCopyReport> copied = new LinkedHashMap<>();
    Map<Lineage, LodestoneException> damaged = new LinkedHashMap<>();
    for (Lineage lineage : lineages) {
      long before = copied.values().stream().mapToLong(RepositoryCopyReport::bytes).sum();
      RepositoryCopyReport report;
      try {
        report = original.copyTo(copy, lineage, countingFrom(before));
      } catch (LodestoneException e) {
        Damage unused = Damage.orRethrow(e);
        damaged.put(lineage, e);
        continue;
      }
      if (report.entries() > 0) {
        original.recordCopy(lineage, address);
      }
      copied.put(lineage, report);
    }
    return new Result(copied, damaged);
  }

  private RepositoryCopySettings countingFrom(long bytes) {
    return new RepositoryCopySettings(
        settings.holder(),
        settings.parallel(),
        settings.writer(),
        more -> settings.progress().accept(bytes + more));
  }

  /** Each object was verified before it was stored, so only damage leaves work undone. */
  @Override
  public List<Shortfall> prove(Plan plan, Result result) {
    return result.damaged().entrySet().stream()
        .map(
            damaged ->
                new Shortfall(
                    "lineage "
                        + damaged.getKey()
                        + " is damaged, and was copied only up to the damage: "
                        + Damage.orRethrow(damaged.getValue()).message(),
                    damaged.getValue().hint(),
                    damaged.getValue().remedies()))
        .toList();
  }
}
