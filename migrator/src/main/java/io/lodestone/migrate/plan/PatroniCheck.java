package io.lodestone.migrate.plan;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.LeaseId;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.LeaseReader;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.follow.RaftIndexes;
import io.lodestone.migrate.remedy.MigrationRemedy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Warns that Patroni can give up its lock when the new cluster refuses the source's token. Patroni
 * is recognized in any namespace by a lease with the keys {@code SCOPE/leader} and {@code
 * SCOPE/members/NAME}. Stateless.
 */
@NullMarked
final class PatroniCheck {
  /** Each lease takes a request, whose answer lists all its keys. */
  private static final int MOST_LEASES = 1_000;

  private PatroniCheck() {}

  static Optional<PreflightCheck> of(EtcdConnection source) throws InterruptedException {
    Set<LeaseId> leases = source.leases();
    if (leases.isEmpty() || !RaftIndexes.issuesTokens(source)) {
      return Optional.empty();
    }
    if (leases.size() > MOST_LEASES) {
      return Optional.of(warning("the source has too many leases to tell whether Patroni uses it"));
    }
    List<String> locks =
        new LeaseReader(source)
            .readWithKeys(leases).values().stream()
                .map(lease -> leaderKey(lease.getKeysList()))
                .flatMap(Optional::stream)
                .sorted()
                .toList();
    String others = locks.size() > 1 ? " and " + (locks.size() - 1) + " more" : "";
    return locks.stream()
        .findFirst()
        .map(first -> warning("Patroni holds the lock " + first + others));
  }

  private static Optional<String> leaderKey(List<ByteString> keys) {
    return keys.stream()
        .filter(key -> key.toStringUtf8().endsWith("/leader"))
        .findFirst()
        .filter(
            leader -> {
              String members = leader.toStringUtf8().replaceFirst("leader$", "members/");
              return keys.stream().anyMatch(key -> key.toStringUtf8().startsWith(members));
            })
        .map(KeyText::of);
  }

  private static PreflightCheck warning(String finding) {
    return PreflightCheck.warning(
            LockChecks.NAME,
            finding
                + ". If Patroni logs in with a password, the other cluster can refuse its token at a"
                + " cutover or rollback, and it then demotes its primary",
            "if all its nodes use a load balancer, run 'patronictl pause --wait' before the switch and"
                + " 'patronictl resume' after it; or replace the members instead")
        .remediedBy(MigrationRemedy.BY_MEMBERS);
  }
}
