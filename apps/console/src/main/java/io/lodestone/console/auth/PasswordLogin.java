package io.lodestone.console.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.lodestone.console.config.LoginConfig.User;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import io.lodestone.settings.InvalidConfigException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks passwords against bcrypt hashes, and slows down those who guess. Thread-safe. */
public final class PasswordLogin {
  private static final Logger LOG = LoggerFactory.getLogger(PasswordLogin.class);
  private static final int COST = 10;

  /** bcrypt ignores all further bytes. */
  private static final int LONGEST_PASSWORD_BYTES = 72;

  private static final int ATTEMPTS_A_MINUTE = 5;
  private static final int MOST_WAITING = 16;

  private final Map<String, User> users;
  private final Semaphore waiting = new Semaphore(MOST_WAITING);
  private final Cache<List<String>, AtomicInteger> failures =
      CacheBuilder.newBuilder().maximumSize(10_000).expireAfterWrite(Duration.ofMinutes(1)).build();

  public PasswordLogin(Map<String, User> users) {
    this.users = Map.copyOf(users);
  }

  /** The hash for a user's {@code password-hash}. */
  public static String hash(String password) {
    int bytes = password.getBytes(UTF_8).length;
    if (bytes == 0 || bytes > LONGEST_PASSWORD_BYTES) {
      throw new InvalidConfigException(
          "the password has " + bytes + " bytes", "use 1 to " + LONGEST_PASSWORD_BYTES + " bytes");
    }
    return BCrypt.withDefaults().hashToString(COST, password.toCharArray());
  }

  /**
   * The user with this name and password. Fails alike for a wrong name and a wrong password.
   *
   * @param address where the request comes from
   */
  public ConsoleUser authenticate(String name, String password, String address) {
    if (!waiting.tryAcquire()) {
      throw tooManyAttempts();
    }
    try {
      return check(name, password, address);
    } finally {
      waiting.release();
    }
  }

  /** One check at a time, so that guessing takes one core at most, and every failure is counted. */
  private synchronized ConsoleUser check(String name, String password, String address) {
    List<String> origin = List.of(address, Formats.shortened(name, 100));
    AtomicInteger failed = failures.asMap().computeIfAbsent(origin, first -> new AtomicInteger());
    if (failed.get() >= ATTEMPTS_A_MINUTE) {
      throw tooManyAttempts();
    }
    // An unknown name is checked against somebody's hash, so that it takes as long.
    Optional<User> user = Optional.ofNullable(users.get(name));
    boolean matches =
        user.or(() -> users.values().stream().findAny())
            .filter(any -> matches(password, any))
            .isPresent();
    if (user.isEmpty() || !matches) {
      failed.incrementAndGet();
      LOG.atWarn().addKeyValue("address", address).log("a login has failed");
      throw new RequestException(401, "wrong name or password", "try again");
    }
    failures.invalidate(origin);
    return new ConsoleUser(name, user.get().role());
  }

  private static boolean matches(String password, User user) {
    return BCrypt.verifyer(null, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
        .verify(password.toCharArray(), user.passwordHash().toCharArray())
        .verified;
  }

  private static RequestException tooManyAttempts() {
    return new RequestException(429, "too many login attempts", "wait a minute");
  }
}
