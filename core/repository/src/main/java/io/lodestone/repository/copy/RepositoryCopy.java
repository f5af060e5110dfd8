package io.lodestone.repository.copy;

import io.lodestone.api.Consent;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.api.Target;
import io.lodestone.repository.chain.Damage;
import io.lodestone.repository.chain.EntryLog;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.format.ContentCipher;
import io.lodestone.repository.format.Encryption;
import io.lodestone.repository.notes.SecondRepositories;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.point.RecoveryPointIndex;
import io.lodestone.repository.point.RecoveryPointIndex.RecoverableRange;
import io.lodestone.repository.storage.EncryptionRule;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.storage.RepositoryRoot;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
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
    requireSameKeys();
    return new Plan.Simple(
        List.of(new Target.Backup(store.location()), new Target.Backup(original.location())),
        encryption.harmsOfCopy(original, store));
  }

  @Override
  public Result act(Plan plan, Consent consent) throws IOException, InterruptedException {
    requireSameKeys();
    consent.require(encryption.harmsOfCopy(original, store));
    Repository copy = Repository.openOrCreate(store, original.cipher());
    Map<Lineage, RepositoryCopyReport> copied = new LinkedHashMap<>();
    Map<Lineage, LodestoneException> damaged = new LinkedHashMap<>();
    for (Lineage lineage : lineages) {
      long before = copied.values().stream().mapToLong(RepositoryCopyReport::bytes).sum();
      RepositoryCopyReport report;
      try {
        report = LineageCopier.copy(original, copy, lineage, countingFrom(before));
      } catch (LodestoneException e) {
        Damage unused = Damage.orRethrow(e);
        damaged.put(lineage, e);
        continue;
      }
      if (report.entries() > 0) {
        SecondRepositories.record(original.log(lineage), address, original.warnings());
      }
      copied.put(lineage, report);
    }
    return new Result(copied, damaged);
  }

  /**
   * Refuses to begin a copy beside backups that have other keys, or none. Their owner could no
   * longer verify the repository, and a writer without a keyset would be locked out.
   */
  private void requireSameKeys() throws IOException {
    List<Lineage> there = Repository.lineagesIn(store);
    if (there.isEmpty()) {
      return;
    }
    List<Lineage> own = original.lineages();
    if (!Collections.disjoint(own, there)) {
      return;
    }
    Set<Optional<Encryption>> ownKeys = newestKeys(own, original::log);
    Set<Optional<Encryption>> otherKeys =
        newestKeys(there, one -> new EntryLog(store, ContentCipher.NONE, one));
    if (!ownKeys.isEmpty() && !otherKeys.isEmpty() && Collections.disjoint(ownKeys, otherKeys)) {
      throw new LodestoneException(
          store.location()
              + " has the backup of another cluster, which is not encrypted like this one; nothing was changed",
          "copy to a place of its own; another prefix in the bucket is enough");
    }
  }

  /** Returns the key of each lineage's newest point, or an empty value for one that is plain. */
  private static Set<Optional<Encryption>> newestKeys(
      List<Lineage> lineages, Function<Lineage, EntryLog> logs) throws IOException {
    Set<Optional<Encryption>> keys = new HashSet<>();
    for (Lineage lineage : lineages) {
      EntryLog log = logs.apply(lineage).unauthenticated();
      Optional<RecoverableRange> newest = RecoveryPointIndex.read(log, first -> true).newest();
      if (newest.isPresent()) {
        keys.add(RepositoryRoot.keyOf(log, newest.get()));
      }
    }
    return keys;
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
