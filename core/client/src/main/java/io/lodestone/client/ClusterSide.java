package io.lodestone.client;

import io.lodestone.api.StoreException;
import org.jspecify.annotations.NullMarked;

/** One of the two clusters of a job that moves or compares data. */
@NullMarked
public enum ClusterSide {
  SOURCE,
  DESTINATION;

  /** Restates a refused login, so that it says which side has refused it. */
  StoreException refusedLogin(StoreException refusal) {
    return switch (this) {
      case SOURCE ->
          new StoreException(
              refusal.code(),
              "the source refused the login: " + refusal.getMessage(),
              refusal.hint(),
              refusal);
      case DESTINATION -> {
        StoreException named =
            new StoreException(
                refusal.code(),
                "the destination refused the login: " + refusal.getMessage(),
                refusal.hint() + "; the destination can have a login of its own",
                refusal);
        named.remediedBy(ClientRemedy.DESTINATION_LOGIN);
        yield named;
      }
    };
  }
}
