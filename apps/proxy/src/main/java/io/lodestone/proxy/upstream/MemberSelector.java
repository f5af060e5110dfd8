package io.lodestone.proxy.upstream;

import io.lodestone.client.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the member of one cluster that gets the calls. It begins with a random one, and keeps it
 * until it fails while another is usable. If none is, any connected member gets the calls, so that
 * clients see the cluster's own errors. Confined to the proxy thread.
 */
final class MemberSelector {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSelector.class);

  private final UpstreamDialer dialer;
  private final Runnable changed;
  private List<UpstreamMember> members;
  private UpstreamMember current;

  /**
   * @param changed called when a member may have become usable, or unusable
   */
  MemberSelector(List<Endpoint> endpoints, UpstreamDialer dialer, Runnable changed) {
    this.dialer = dialer;
    this.changed = changed;
    this.members =
        endpoints.stream()
            .distinct()
            .map(endpoint -> new UpstreamMember(endpoint, dialer, changed))
            .toList();
    this.current = members.get(ThreadLocalRandom.current().nextInt(members.size()));
  }

  List<UpstreamMember> members() {
    return members;
  }

  Endpoint current() {
    return current.endpoint();
  }

  boolean isHealthy() {
    return members.stream().anyMatch(UpstreamMember::isHealthy);
  }

  /** The newest revision that a probe has seen. */
  OptionalLong revision() {
    return members.stream().flatMapToLong(member -> member.revision().stream()).max();
  }

  /** The member for the next call; empty if none is connected. */
  Optional<UpstreamMember> select() {
    if (current.isUsable()) {
      return Optional.of(current);
    }
    Optional<UpstreamMember> best =
        any(UpstreamMember::isUsable)
            .or(() -> Optional.of(current).filter(UpstreamMember::isConnected))
            .or(() -> any(UpstreamMember::isConnected));
    best.filter(member -> member != current).ifPresent(this::moveTo);
    return best;
  }

  /** A random one, so that the proxies of a failed member do not all turn to the same. */
  private Optional<UpstreamMember> any(Predicate<UpstreamMember> condition) {
    List<UpstreamMember> fit = members.stream().filter(condition).toList();
    return fit.isEmpty()
        ? Optional.empty()
        : Optional.of(fit.get(ThreadLocalRandom.current().nextInt(fit.size())));
  }

  private void moveTo(UpstreamMember next) {
    UpstreamMember previous = current;
    current = next;
    LOG.atInfo().addKeyValue("endpoint", next.endpoint()).log("sending calls to another member");
    previous.evict(UpstreamCall.Affinity.NONE);
  }

  /** Replaces the list of members, and keeps the connections to those that stay. */
  void update(List<Endpoint> endpoints) {
    Map<Endpoint, UpstreamMember> removed = new HashMap<>();
    members.forEach(member -> removed.put(member.endpoint(), member));
    members =
        endpoints.stream()
            .distinct()
            .map(
                endpoint ->
                    Optional.ofNullable(removed.remove(endpoint))
                        .orElseGet(() -> connect(endpoint)))
            .toList();
    if (!members.contains(current)) {
      moveTo(any(UpstreamMember::isUsable).orElse(members.get(0)));
    }
    removed.values().forEach(UpstreamMember::retire);
  }

  private UpstreamMember connect(Endpoint endpoint) {
    UpstreamMember member = new UpstreamMember(endpoint, dialer, changed);
    member.start();
    return member;
  }
}
