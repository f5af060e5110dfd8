package io.lodestone.console.auth;

import com.google.common.util.concurrent.RateLimiter;
import io.lodestone.console.config.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Lets in the person who can read the console's terminal, by a token that works once. Only the
 * newest token works. Thread-safe.
 */
public final class LinkLogin {
  private static final Duration BETWEEN_TOKENS = Duration.ofSeconds(2);

  private final Consumer<String> terminal;
  private final AtomicReference<Optional<String>> token = new AtomicReference<>(Optional.empty());
  private final RateLimiter renewals = RateLimiter.create(1.0 / BETWEEN_TOKENS.toSeconds());

  /**
   * @param terminal shows a new token to the person who has started the console
   */
  public LinkLogin(Consumer<String> terminal) {
    this.terminal = terminal;
  }

  /**
   * Makes a new token, and shows it. Does nothing if it has just done so, and that token is unused.
   */
  public void issue() {
    if (renewals.tryAcquire() || token.get().isEmpty()) {
      String next = RandomTokens.next();
      token.set(Optional.of(next));
      terminal.accept(next);
    }
  }

  /** Uses the token up; empty if it is wrong or used. */
  public Optional<ConsoleUser> redeem(String given) {
    Optional<String> valid = token.get();
    boolean first =
        valid.filter(expected -> RandomTokens.equal(expected, given)).isPresent()
            && token.compareAndSet(valid, Optional.empty());
    return first
        ? Optional.of(new ConsoleUser(System.getProperty("user.name"), Role.OPERATOR))
        : Optional.empty();
  }
}
