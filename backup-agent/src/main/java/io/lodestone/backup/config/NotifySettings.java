package io.lodestone.backup.config;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.repository.verdict.VerdictLimits;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.tls.ReloadingSecret;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Who is told about a cluster's backup. A URL is a secret, since it lets anybody send. Immutable.
 *
 * @param command a program and its arguments; empty for none
 * @param ping is requested while all is well, so that its service notices an agent that is gone
 * @param after how long the backup may be behind before that is reported
 */
@NullMarked
public record NotifySettings(
    Optional<ReloadingSecret> webhook,
    Optional<ReloadingSecret> slack,
    List<String> command,
    Optional<ReloadingSecret> ping,
    Duration after,
    Duration pingInterval) {
  static final Duration DEFAULT_AFTER = VerdictLimits.DEFAULT.longestDelay();
  static final Duration DEFAULT_PING_INTERVAL = Duration.ofMinutes(1);

  public NotifySettings {
    command = List.copyOf(command);
  }

  /** Reads a URL to send to, or fails with a hint. The message does not show the text. */
  @CanIgnoreReturnValue
  public static URI parseUrl(String text) {
    try {
      URI uri = new URI(text.strip());
      if (uri.getHost() != null && String.valueOf(uri.getScheme()).matches("(?i)https?")) {
        return uri;
      }
    } catch (URISyntaxException e) {
      throw notAUrl(); // without its cause, which shows the secret
    }
    throw notAUrl();
  }

  private static InvalidConfigException notAUrl() {
    return new InvalidConfigException(
        "that is not a URL", "write the full URL, beginning with https:// or http://");
  }

  /** Whether nobody is told. */
  public boolean isEmpty() {
    return webhook.isEmpty() && slack.isEmpty() && command.isEmpty() && ping.isEmpty();
  }
}
