package io.lodestone.backup.notify;

import com.google.common.collect.Iterables;
import io.lodestone.tls.ReloadingSecret;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Who is told about a cluster's backup. A URL is a secret, since it lets anybody send. Immutable.
 *
 * @param command a program and its arguments; empty for none
 * @param ping is requested while all is well, so that its service notices an agent that is gone
 * @param after how long the backup may be behind before that is reported
 */
public record NotifySettings(
    Optional<ReloadingSecret> webhook,
    Optional<ReloadingSecret> slack,
    List<String> command,
    Optional<ReloadingSecret> ping,
    Duration after,
    Duration pingInterval) {
  public static final Duration DEFAULT_AFTER = Duration.ofMinutes(5);
  public static final Duration DEFAULT_PING_INTERVAL = Duration.ofMinutes(1);

  public NotifySettings {
    command = List.copyOf(command);
  }

  /** Fails with a hint unless the text is a URL to send to. The message does not show it. */
  public static void checkUrl(String text) {
    URI unused = HttpReceiver.parse(text);
  }

  /** Whether nobody is told. */
  public boolean isEmpty() {
    return receivers().isEmpty() && ping.isEmpty();
  }

  /**
   * Sends a test to each receiver once, and a ping. Returns why each has failed, by its name; empty
   * if it has not.
   */
  public Map<String, Optional<String>> sendTest(String cluster, String agent)
      throws InterruptedException {
    Notification test =
        new Notification(
            Notification.Event.TEST,
            "test",
            cluster,
            agent,
            Instant.now(),
            "this is a test; problems of the backup are reported here",
            Optional.empty());
    Map<String, Optional<String>> failures = new LinkedHashMap<>();
    for (Receiver receiver : Iterables.concat(receivers(), pingReceiver().stream().toList())) {
      try {
        receiver.send(test);
        failures.put(receiver.name(), Optional.empty());
      } catch (DeliveryException e) {
        failures.put(receiver.name(), Optional.of(e.reason()));
      }
    }
    return failures;
  }

  List<Receiver> receivers() {
    List<Receiver> all = new ArrayList<>();
    webhook.ifPresent(url -> all.add(HttpReceiver.posting("webhook", url, Notification::toJson)));
    slack.ifPresent(url -> all.add(HttpReceiver.posting("slack", url, Notification::toSlackJson)));
    if (!command.isEmpty()) {
      all.add(new CommandReceiver(command));
    }
    return all;
  }

  Optional<Receiver> pingReceiver() {
    return ping.map(url -> HttpReceiver.getting("ping", url));
  }
}
