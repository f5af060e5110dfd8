package io.lodestone.console.auth;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.Optional;

/** The sessions of users who have logged in. They end with the process. Thread-safe. */
public final class LoginSessions {
  private static final int MOST = 10_000;

  private final Cache<String, Session> open;

  /**
   * One login. Prints without its tokens.
   *
   * @param id the value of the browser's cookie
   * @param csrfToken comes with every change, since other sites cannot know it
   */
  public record Session(String id, String csrfToken, ConsoleUser user) {
    @Override
    public String toString() {
      return user.toString();
    }
  }

  public LoginSessions(Duration lifetime) {
    this.open = CacheBuilder.newBuilder().maximumSize(MOST).expireAfterWrite(lifetime).build();
  }

  public Session open(ConsoleUser user) {
    Session session = new Session(RandomTokens.next(), RandomTokens.next(), user);
    open.put(session.id(), session);
    return session;
  }

  /** Empty if the session has expired, was closed, or never existed. */
  public Optional<Session> find(String id) {
    return Optional.ofNullable(open.getIfPresent(id));
  }

  public void close(String id) {
    open.invalidate(id);
  }
}
