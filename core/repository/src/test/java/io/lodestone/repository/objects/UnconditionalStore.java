package io.lodestone.repository.objects;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.Random;

/** As a server that does not know {@code If-None-Match}: what is there is replaced. */
public final class UnconditionalStore extends ForwardingStore {
  public UnconditionalStore(ObjectStore store) {
    super(store);
  }

  /** Ballots on such a server, without pauses, and in an order that a seed repeats. */
  public static ObjectStore withBallots(ObjectStore store, long seed) {
    return new BallotStore(
        new UnconditionalStore(store), Clock.systemUTC(), new Random(seed), Duration.ZERO);
  }

  @Override
  public boolean create(String name, ByteString bytes) throws IOException {
    overwrite(name, bytes);
    return true;
  }
}
