package io.lodestone.backup.notify;

import com.google.common.collect.Iterables;
import io.lodestone.backup.config.NotifySettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Makes the receivers that the settings name. Immutable. */
public final class Receivers {
  private final NotifySettings settings;

  public Receivers(NotifySettings settings) {
    this.settings = settings;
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
            "this is a test; backup problems will be reported here",
            Optional.empty());
    Map<String, Optional<String>> failures = new LinkedHashMap<>();
    for (Receiver receiver : Iterables.concat(ofMessages(), ofPings().stream().toList())) {
      try {
        receiver.send(test);
        failures.put(receiver.name(), Optional.empty());
      } catch (DeliveryException e) {
        failures.put(receiver.name(), Optional.of(e.reason()));
      }
    }
    return failures;
  }

  List<Receiver> ofMessages() {
    List<Receiver> all = new ArrayList<>();
    settings
        .webhook()
        .ifPresent(url -> all.add(HttpReceiver.posting("webhook", url, Notification::toJson)));
    settings
        .slack()
        .ifPresent(url -> all.add(HttpReceiver.posting("slack", url, Notification::toSlackJson)));
    if (!settings.command().isEmpty()) {
      all.add(new CommandReceiver(settings.command()));
    }
    return all;
  }

  Optional<Receiver> ofPings() {
    return settings.ping().map(url -> HttpReceiver.getting("ping", url));
  }
}
