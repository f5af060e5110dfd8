package io.lodestone.backup.setup;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Remedy;
import io.lodestone.backup.config.ClusterSettings;
import io.lodestone.repository.format.Encryption;
import io.lodestone.restore.machine.ssh.RemoteCalls;
import io.lodestone.restore.machine.units.AgentUnit;
import io.lodestone.revisions.files.DurableFiles;
import io.lodestone.settings.TextFile;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Gives other machines the agent that this one has: its settings, secrets, keysets and build.
 * Either all of them get it, or they stay as they were. All machines first try the settings. Then
 * one after another installs them, so that some agent always writes. May be repeated. Stateless.
 */
public final class AgentDelivery {
  private static final RemoteCalls<Receiver> PROTOCOL = new RemoteCalls<>(Receiver.class);

  /**
   * What a machine receives.
   *
   * @param beside the content of the files beside the settings, by name
   */
  public record Bundle(String path, String settings, Map<String, String> beside) {
    static Bundle of(Path settings) throws IOException {
      String text = TextFile.read(settings);
      Map<String, String> beside = new TreeMap<>();
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(DurableFiles.parent(settings), Files::isRegularFile)) {
        for (Path file : files) {
          if (!file.equals(settings)
              && (file.endsWith(AgentUnit.ENVIRONMENT) || text.contains(file.toString()))) {
            beside.put(file.getFileName().toString(), TextFile.read(file));
          }
        }
      }
      return new Bundle(settings.toString(), text, beside);
    }

    @Override
    public String toString() {
      return path;
    }
  }

  /**
   * What an agent would run with, apart from the bundle.
   *
   * @param keys the key that encrypts, by cluster; a keyset need not be in the bundle
   */
  public record Trial(Map<String, Long> keys) {
    static Trial of(List<ClusterSettings> clusters) {
      Map<String, Long> keys = new TreeMap<>();
      for (ClusterSettings one : clusters) {
        one.repository()
            .cipher()
            .newest()
            .map(Encryption::keyId)
            .ifPresent(key -> keys.put(one.name(), key));
      }
      return new Trial(keys);
    }
  }

  /** The other machine. Closing it undoes what is not committed, so a sender may die. */
  public interface Receiver extends Closeable {
    /** Fails with a hint unless an agent could work with the bundle there. Changes nothing. */
    Trial check(Bundle bundle) throws IOException, InterruptedException;

    /** Waits until the agent works with that bundle. Returns false if it did so already. */
    boolean install() throws IOException, InterruptedException;

    void undo() throws IOException, InterruptedException;

    void commit() throws IOException, InterruptedException;
  }

  private AgentDelivery() {}

  /** Answers {@link #send} until the input ends. */
  public static void serve(Receiver receiver, BufferedReader in, Writer out) throws IOException {
    try (receiver) {
      PROTOCOL.serve(receiver, in, out);
    }
  }

  /**
   * Delivers to the hosts whose commands call {@link #serve}. Returns for each whether its agent
   * had to be started or restarted.
   */
  static Map<String, Boolean> send(
      LocalAgent own, Map<String, List<String>> commands, Consumer<String> steps)
      throws IOException, InterruptedException {
    try (Closer connections = Closer.create()) {
      Map<String, Receiver> hosts = new LinkedHashMap<>();
      for (Map.Entry<String, List<String>> host : commands.entrySet()) {
        hosts.put(
            host.getKey(), connections.register(PROTOCOL.connect(host.getKey(), host.getValue())));
      }
      return deliver(own, hosts, steps);
    }
  }

  static Map<String, Boolean> deliver(
      LocalAgent own, Map<String, Receiver> hosts, Consumer<String> steps)
      throws IOException, InterruptedException {
    Map<String, Boolean> started = new LinkedHashMap<>();
    try {
      Trial wanted = Trial.of(own.clusters());
      Bundle bundle = Bundle.of(own.settings());
      for (Map.Entry<String, Receiver> host : hosts.entrySet()) {
        requireSame(host.getKey(), wanted, host.getValue().check(bundle));
      }
      if (own.isRunning()) {
        own.requireUsable();
        if (own.update()) {
          steps.accept("restarted " + AgentUnit.UNIT + " on this machine");
        }
      }
      for (Map.Entry<String, Receiver> host : hosts.entrySet()) {
        started.put(host.getKey(), true); // An installation that fails must be undone too.
        started.put(host.getKey(), host.getValue().install());
      }
    } catch (LodestoneException e) {
      throw new LodestoneException(
              e.getMessage() + "; " + undo(Maps.filterKeys(hosts, started::containsKey)),
              e.hint(),
              e)
          .remediedBy(e.remedies().toArray(Remedy[]::new));
    }
    for (Receiver host : hosts.values()) {
      host.commit();
    }
    return started;
  }

  private static void requireSame(String host, Trial wanted, Trial found) {
    if (!found.keys().equals(wanted.keys())) {
      throw new LodestoneException(
          host + " would encrypt with another key than this machine",
          "copy the keyset there yourself, or keep it beside the settings");
    }
  }

  /** Returns what has become of the machines. */
  private static String undo(Map<String, Receiver> changed) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (Map.Entry<String, Receiver> host : changed.entrySet()) {
      try {
        host.getValue().undo();
      } catch (IOException | LodestoneException e) {
        failures.add(host.getKey() + " may keep the change (" + FailureText.reason(e) + ")");
      }
    }
    return failures.isEmpty()
        ? "the other machines are as they were"
        : String.join(", and ", failures);
  }
}
