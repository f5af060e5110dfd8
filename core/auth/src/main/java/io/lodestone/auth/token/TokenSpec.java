package io.lodestone.auth.token;

import io.lodestone.api.LodestoneException;
import io.lodestone.auth.NopTokenProvider;
import io.lodestone.auth.TokenProvider;
import io.lodestone.settings.Durations;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The value of etcd's flag {@code --auth-token}: {@code simple}, nothing at all, or {@code
 * jwt,sign-method=RS256,pub-key=<file>,priv-key=<file>,ttl=5m}. A value that etcd refuses is
 * refused with etcd's error text. Immutable.
 *
 * @param type the text before the first comma
 * @param options the options after it
 */
public record TokenSpec(String type, Map<String, String> options) {
  private static final Logger LOG = LoggerFactory.getLogger(TokenSpec.class);
  private static final String INVALID = "auth: invalid auth options";
  private static final String SIGN_METHOD = "sign-method";
  private static final String PUBLIC_KEY = "pub-key";
  private static final String PRIVATE_KEY = "priv-key";
  private static final String TTL = "ttl";
  private static final Duration DEFAULT_TTL = Duration.ofMinutes(5);

  public TokenSpec {
    options = Map.copyOf(options);
  }

  public static TokenSpec parse(String text) {
    String[] parts = text.split(",", -1);
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] pair = parts[i].split("=", -1);
      if (pair.length != 2 || options.putIfAbsent(pair[0], pair[1]) != null) {
        throw invalid(
            "--auth-token has an option that is repeated or is not name=value: " + parts[i]);
      }
    }
    return new TokenSpec(parts[0], options);
  }

  /**
   * Reads the keys, and makes a provider of tokens.
   *
   * @param simpleTtl time after their last use at which simple tokens expire
   */
  public TokenProvider open(Duration simpleTtl, SecureRandom random, Clock clock) {
    return switch (type) {
      case "simple" -> new SimpleTokenProvider(simpleTtl, System::nanoTime, random);
      case "jwt" -> jwt(clock);
      case "" -> new NopTokenProvider();
      default -> throw invalid("the token type must be simple or jwt, not " + type);
    };
  }

  private TokenProvider jwt(Clock clock) {
    options.keySet().stream()
        .filter(name -> !name.matches(String.join("|", SIGN_METHOD, PUBLIC_KEY, PRIVATE_KEY, TTL)))
        .forEach(name -> LOG.atWarn().addKeyValue("option", name).log("unknown JWT option"));
    SignMethod method =
        SignMethod.of(option(SIGN_METHOD).orElse(""))
            .orElseThrow(() -> invalid("jwt needs sign-method, for example sign-method=RS256"));
    Duration ttl =
        option(TTL)
            .map(
                text ->
                    Durations.parse(text)
                        .orElseThrow(() -> invalid("write ttl as a duration, such as 5m")))
            .orElse(DEFAULT_TTL);
    TokenKeys keys = new TokenKeys(file(PUBLIC_KEY), file(PRIVATE_KEY));
    return new JwtTokenProvider(method.algorithm(keys), keys.canSign(), ttl, clock);
  }

  private Optional<Path> file(String name) {
    return option(name).map(FilePaths::parse);
  }

  private Optional<String> option(String name) {
    return Optional.ofNullable(options.get(name)).filter(value -> !value.isEmpty());
  }

  private static LodestoneException invalid(String hint) {
    return new InvalidConfigException(INVALID, hint);
  }
}
