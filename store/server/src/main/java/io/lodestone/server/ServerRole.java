package io.lodestone.server;

import io.grpc.BindableService;
import io.lodestone.auth.TokenProvider;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What sets the services of a replica apart from those of a member. Thread-safe. */
@NullMarked
interface ServerRole {
  ServerRole MEMBER = new ServerRole() {};

  /**
   * Returns whether the server is a member of a cluster now. A replica becomes one by promotion.
   */
  default boolean isMember() {
    return true;
  }

  /** Returns the provider of tokens, given the one that the flags describe. */
  default TokenProvider tokens(TokenProvider configured) {
    return configured;
  }

  /** Returns what the ports serve, given a member's services. */
  default List<BindableService> served(Services services) {
    return services.all;
  }

  /** Returns why somebody has to repair the server; empty if it is healthy. */
  default Optional<String> fault() {
    return Optional.empty();
  }
}
