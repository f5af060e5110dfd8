package io.lodestone.console;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import io.lodestone.console.action.Actions;
import io.lodestone.console.action.Jobs;
import io.lodestone.console.audit.AuditLog;
import io.lodestone.console.auth.LinkLogin;
import io.lodestone.console.config.ConsoleConfig;
import io.lodestone.console.deletions.RecentDeletions;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.monitor.Fleet;
import io.lodestone.console.page.ConsoleServices;
import io.lodestone.console.web.Routes;
import io.lodestone.console.web.WebServer;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running console. Reads top to bottom as its list of parts. Thread-safe. */
public final class Console implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Console.class);

  /** How often each member and each repository is asked. */
  public static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /** How long the link waits for the first polls, so that the first page has their results. */
  private static final Duration FIRST_POLLS = Duration.ofSeconds(3);

  private final ConsoleConfig config;
  private final Closer parts = Closer.create();
  private volatile int port;

  private Console(ConsoleConfig config) {
    this.config = config;
  }

  /**
   * Starts a console. Clusters and repositories that do not answer are asked again later.
   *
   * @param terminal takes each one-time link, if the settings have no other way to log in
   */
  public static Console start(ConsoleConfig config, Duration pollInterval, Consumer<URI> terminal)
      throws IOException {
    Console console = new Console(config);
    try {
      console.wire(pollInterval, terminal);
      return console;
    } catch (IOException | RuntimeException e) {
      console.close();
      throw e;
    }
  }

  private void wire(Duration pollInterval, Consumer<URI> terminal) throws IOException {
    Clock clock = Clock.systemUTC();
    AuditLog audit = AuditLog.open(config.auditLog());
    ScratchDirectory spool = ScratchDirectory.create(config.spoolDirectory(), "console");
    parts.register(spool::close);
    Fleet fleet = new Fleet(config.clusters(), pollInterval, clock);
    parts.register(fleet::close);
    KeyReader keys = new KeyReader(spool.path());
    parts.register(keys::close);
    RecentDeletions deletions = new RecentDeletions(spool.path());
    parts.register(deletions::close);
    Jobs jobs = new Jobs(audit, clock);
    parts.register(jobs::close);
    LinkLogin links =
        new LinkLogin(token -> terminal.accept(url().resolve("/login?token=" + token)));
    WebServer server =
        new WebServer(
            config,
            new Routes(
                config,
                new ConsoleServices(fleet, keys, new Actions(keys), jobs, audit, deletions),
                links));
    fleet.start();
    port = server.start();
    parts.register(server::close);
    warnIfUnprotected();
    fleet.awaitFirstPolls(FIRST_POLLS);
    if (config.login().isByLink()) {
      links.issue();
    }
  }

  private void warnIfUnprotected() {
    InetAddress address = config.listen().getAddress();
    if (config.tls().isEmpty() && (address == null || !address.isLoopbackAddress())) {
      LOG.atWarn()
          .addKeyValue(
              "hint",
              "set cert and key under 'console', or make sure that only a TLS proxy can reach this port")
          .log(
              "the console is reachable from other hosts without TLS, so passwords, cookies and values are sent in plain text");
    }
  }

  /** The console's address in a browser. */
  public URI url() {
    InetAddress address = config.listen().getAddress();
    String host =
        address != null && address.isAnyLocalAddress()
            ? "localhost"
            : config.listen().getHostString();
    return config
        .url()
        .orElseGet(
            () ->
                URI.create(
                    (config.tls().isPresent() ? "https://" : "http://")
                        + HostAndPort.fromParts(host, port)
                        + "/"));
  }

  /** Stops serving, and breaks off the actions that still run. */
  @Override
  public void close() throws IOException {
    parts.close();
  }
}
