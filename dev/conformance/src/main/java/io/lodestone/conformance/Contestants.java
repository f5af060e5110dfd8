package io.lodestone.conformance;

import com.google.errorprone.annotations.Immutable;
import io.lodestone.sandbox.EtcdRelease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The kinds of servers that the conformance tests can compare. A new one takes one line here and
 * one class like {@link StockEtcd}.
 */
public enum Contestants {
  ETCD_3_4(List.of(), (folder, flags) -> StockEtcd.start(EtcdRelease.of("3.4"), folder, flags)),
  ETCD_3_5(
      List.of("--unsafe-no-fsync"),
      (folder, flags) -> StockEtcd.start(EtcdRelease.of("3.5"), folder, flags)),
  OURS(List.of("--unsafe-no-fsync"), OurStore::start),
  PROXIED_ETCD(
      List.of("--unsafe-no-fsync"),
      (folder, flags) ->
          ProxiedServer.start(StockEtcd.start(EtcdRelease.of("3.5"), folder, flags), folder)),
  PROXIED_OURS(
      List.of("--unsafe-no-fsync"),
      (folder, flags) -> ProxiedServer.start(OurStore.start(folder, flags), folder));

  /** The server that all others are compared with. */
  public static final Contestants REFERENCE = ETCD_3_5;

  @SuppressWarnings("ImmutableEnumChecker") // made by List.of
  private final List<String> hasty;

  private final Starter starter;

  Contestants(List<String> hasty, Starter starter) {
    this.hasty = hasty;
    this.starter = starter;
  }

  /** The server under test: {@code -Dlodestone.conformance.candidate}, or our store. */
  public static Contestants candidate() {
    return candidates().get(0);
  }

  /** The same for tests that also run through the proxy, in front of etcd and of our store. */
  public static List<Contestants> candidates() {
    return Optional.ofNullable(System.getProperty("lodestone.conformance.candidate"))
        .map(name -> List.of(valueOf(name)))
        .orElse(List.of(OURS, PROXIED_ETCD, PROXIED_OURS));
  }

  /**
   * Starts a member called {@code m1} on ports of its own choice, its data below {@code folder};
   * returns when it responds.
   *
   * @param flags etcd's own, in the form {@code --name=value}
   */
  public Contestant start(Path folder, String... flags) throws IOException, InterruptedException {
    return starter.start(folder, List.of(flags));
  }

  /** Like {@link #start}, but faster if the server can run without syncing writes to disk. */
  public Contestant startHasty(Path folder, String... flags)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(hasty);
    all.addAll(List.of(flags));
    return starter.start(folder, all);
  }

  @Immutable
  private interface Starter {
    Contestant start(Path folder, List<String> flags) throws IOException, InterruptedException;
  }
}
