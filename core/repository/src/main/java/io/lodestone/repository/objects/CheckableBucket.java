package io.lodestone.repository.objects;

import io.lodestone.repository.objects.BucketProtection.State;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Adds {@link #checkBucket} to the client of a bucket. A check has clients of its own, which list
 * in small pages. Thread-safe.
 */
@NullMarked
final class CheckableBucket extends ForwardingStore {
  private final IntFunction<ObjectStore> clients;
  private final StoreAddress address;
  private final Optional<ObjectStoreCredentials> credentials;

  private final InstantSource clock;
  private volatile Optional<Refusal> refusal = Optional.empty();

  /** An answer in which the server has not shown all settings. */
  private record Refusal(BucketProtection shown, Instant at) {}

  /**
   * @param clients opens a client that lists so many keys a page
   */
  CheckableBucket(
      ObjectStore store,
      IntFunction<ObjectStore> clients,
      StoreAddress address,
      Optional<ObjectStoreCredentials> credentials,
      InstantSource clock) {
    super(store);
    this.clients = clients;
    this.address = address;
    this.credentials = credentials;
    this.clock = clock;
  }

  /** Repeats a refused request only after a day, since each refusal may set off an alarm. */
  @Override
  public Optional<BucketProtection> protection() throws IOException {
    Optional<Refusal> recent =
        refusal.filter(last -> Duration.between(last.at(), clock.instant()).abs().toDays() == 0);
    return recent.isPresent() ? recent.map(Refusal::shown) : remember(super.protection());
  }

  private Optional<BucketProtection> remember(Optional<BucketProtection> answer) {
    refusal =
        answer
            .filter(shown -> shown.versions() == State.UNKNOWN || shown.lock() == State.UNKNOWN)
            .map(shown -> new Refusal(shown, clock.instant()));
    return answer;
  }

  /** Always asks for the settings, so that it notices new permissions. */
  @Override
  public Optional<BucketReport> checkBucket() throws IOException {
    try (ObjectStore client = clients.apply(BucketCheck.PAGE_KEYS)) {
      ObjectStore checked =
          new ForwardingStore(new ResumingStore(client)) {
            @Override
            public Optional<BucketProtection> protection() throws IOException {
              return remember(super.protection());
            }
          };
      Optional<VersionCheck> versions = address.versionCheck(client, credentials);
      try {
        return Optional.of(new BucketCheck(checked, versions).run().remarking(address.warnings()));
      } finally {
        versions.ifPresent(VersionCheck::close);
      }
    }
  }
}
