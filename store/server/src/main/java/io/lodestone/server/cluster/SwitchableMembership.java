package io.lodestone.server.cluster;

import io.lodestone.api.etcdserverpb.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/**
 * Passes all calls to another {@link Membership}, which is replaced when a replica is promoted.
 * Thread-safe.
 */
@NullMarked
public final class SwitchableMembership implements Membership {
  private volatile Membership current;

  public SwitchableMembership(Membership first) {
    this.current = first;
  }

  /** Passes all calls to {@code next} from now on. */
  public void goOn(Membership next) {
    current = next;
  }

  @Override
  public List<Member> members() {
    return current.members();
  }

  @Override
  public CompletableFuture<Member> add(List<String> peerUrls, boolean learner) {
    return current.add(peerUrls, learner);
  }

  @Override
  public CompletableFuture<Void> remove(long id) {
    return current.remove(id);
  }

  @Override
  public CompletableFuture<Void> update(long id, List<String> peerUrls) {
    return current.update(id, peerUrls);
  }

  @Override
  public CompletableFuture<Void> promote(long id) {
    return current.promote(id);
  }
}
