package io.lodestone.migrate.cutover;

import io.lodestone.api.LeaseId;
import io.lodestone.migrate.RemainingClients;
import io.lodestone.migrate.cluster.LeaseChannel;
import io.lodestone.migrate.cluster.LeaseTtl;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The lease channel of kine, which has no leases that a client could renew. It answers at once,
 * which does no harm without leases. Stateless.
 */
final class NoLeases implements LeaseChannel {
  @Override
  public void survey(boolean withLeases, Consumer<Survey> answer) {
    answer.accept(new Survey(false, 0, Optional.of(Set.of()), Optional.empty()));
  }

  @Override
  public void poll(LeaseId lease, boolean withKeys, Consumer<Optional<LeaseTtl>> answer) {
    answer.accept(Optional.of(new LeaseTtl(0, -1, 0, List.of())));
  }

  @Override
  public void renew(List<LeaseId> leases, Consumer<Set<LeaseId>> answer) {
    answer.accept(Set.of());
  }

  @Override
  public void checkpoint(List<LeaseId> leases, long seconds, Consumer<Optional<String>> answer) {
    answer.accept(Optional.of("kine has no peer port"));
  }

  @Override
  public void measureTraffic() {}

  @Override
  public Optional<RemainingClients.Traffic> traffic() {
    return Optional.empty();
  }

  @Override
  public boolean hasRenewalStreams() {
    return false;
  }

  @Override
  public void close() {}
}
