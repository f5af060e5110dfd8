package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import io.lodestone.cli.ctl.CtlBackups;
import io.lodestone.cli.option.ClusterOptions;
import io.lodestone.cli.option.CommandAccess;
import io.lodestone.cli.option.Converters;
import io.lodestone.cli.option.KeysetOption;
import io.lodestone.cli.process.Shutdown;
import io.lodestone.cli.recover.RecoverLogin;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.TlsOptions;
import io.lodestone.ctl.Ctl;
import io.lodestone.ctl.StreamHost;
import io.lodestone.ctl.command.CommandRunner;
import io.lodestone.ctl.command.CommandStyle;
import io.lodestone.ctl.command.CtlHost;
import io.lodestone.ctl.command.CtlSession;
import io.lodestone.ctl.connection.ConnectionSettings;
import io.lodestone.ctl.syntax.Argument;
import io.lodestone.repository.objects.ClientEnvironment;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.access.SettingsLocation;
import io.lodestone.restore.peers.MemberLogin;
import io.lodestone.testkit.LoginProxy;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Commands take what the agent's settings say about cluster and repository. The bucket can be
 * reached only through a proxy, and each test has its own. No cluster is asked.
 */
@Tag("slow")
final class SavedAccessTest {
  private static final String MEMBER = "https://127.0.0.1:2379";

  /** These forward the requests of others, who must not get root's login. */
  private static final List<String> FORWARDING = List.of("proxy", "gateway");

  @TempDir Path folder;
  private final Map<String, String> environment = new HashMap<>();

  private final List<String> bucketLogins = new CopyOnWriteArrayList<>();
  private HttpServer bucket;
  private LoginProxy proxy;

  @BeforeEach
  void start() throws Exception {
    bucket = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    bucket.createContext(
        "/",
        exchange -> {
          try (exchange) {
            bucketLogins.add(exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.sendResponseHeaders(404, -1);
          }
        });
    bucket.start();
    proxy = new LoginProxy(bucket.getAddress().getPort(), SSLContext.getDefault());
    Files.writeString(
        folder.resolve("agent.env"), "http_proxy=" + proxy.url() + "\nno_proxy=none.invalid\n");
    saveSettings();
  }

  /** The agent's variables would stay in this JVM for other tests. */
  @AfterEach
  void stop() throws IOException {
    for (String name : List.of("http_proxy", "no_proxy")) {
      String upperCase = System.getenv().getOrDefault(name.toUpperCase(Locale.ROOT), "");
      ClientEnvironment.add(name, System.getenv().getOrDefault(name, upperCase));
    }
    proxy.close();
    bucket.stop(0);
  }

  private String repository() {
    return "s3://backups/prod?path-style=true&endpoint=http://" + proxy.hiddenAddress();
  }

  private void saveSettings() throws IOException {
    for (String name : List.of("password", "access", "secret", "cert.pem", "key.pem")) {
      Files.writeString(folder.resolve(name), "saved-" + name + "\n");
    }
    Files.writeString(
        folder.resolve("agent.yaml"),
        """
        clusters:
          prod:
            source:
              endpoints: [%2$s, https://127.0.0.1:12379]
              cacert: %1$s/ca.pem
              cert: %1$s/cert.pem
              key: %1$s/key.pem
              user: root
              password-file: %1$s/password
            repository:
              address: %3$s
              access-key-file: %1$s/access
              secret-key-file: %1$s/secret
              keyset: %1$s/keyset.json
            schedules: {base: whenever}
        """
            .formatted(folder, MEMBER, repository()));
  }

  private record Resolved(CommandSpec command, AccessResolver access) {
    ClientOptions cluster() {
      return CommandAccess.partsOf(command, ClusterOptions.class).get(0).toClientOptions();
    }
  }

  private Resolved resolve(String line) {
    String[] arguments = Cli.words(line);
    Lodestone program = new Lodestone(new Shutdown(), new SettingsLocation(environment, folder));
    CommandLine commands = Commands.of(program, arguments);
    Converters.register(commands, new PrintWriter(Writer.nullWriter()));
    commands.setErr(new PrintWriter(Writer.nullWriter()));
    // Other required options do not matter here.
    below(commands).forEach(command -> command.parser().collectErrors(true));
    ParseResult parsed = commands.parseArgs(arguments);
    program.resolve(parsed);
    return new Resolved(
        Iterables.getLast(parsed.asCommandLineList()).getCommandSpec(), program.access());
  }

  private static Stream<CommandSpec> below(CommandLine command) {
    return command.getSubcommands().values().stream()
        .distinct()
        .flatMap(one -> Stream.concat(Stream.of(one.getCommandSpec()), below(one)));
  }

  private static Stream<String> commandsWith(String option) {
    return below(Commands.all(new Lodestone(new Shutdown())))
        .filter(
            command ->
                command.optionsMap().containsKey(option) && !command.findOption(option).hidden())
        .map(command -> command.qualifiedName().replaceFirst("^lodestone ", ""));
  }

  static Stream<String> commandsWithCluster() {
    return commandsWith("--endpoints").filter(name -> !FORWARDING.contains(name));
  }

  /** The console reads all clusters of the settings, and has a test of its own. */
  static Stream<String> commandsWithRepository() {
    return Stream.concat(commandsWith("--repository"), Stream.of("replica --follow"))
        .filter(name -> !name.equals("console"))
        .map(name -> name.equals("migrate cold") ? name : name + " --cluster prod");
  }

  private void assertHasSavedAccess(ClientOptions options) {
    assertThat(options.credentials().orElseThrow().user()).isEqualTo("root");
    assertThat(options.credentials().orElseThrow().password()).isEqualTo("saved-password");
    assertThat(options.tls())
        .isEqualTo(
            TlsOptions.trusting(folder.resolve("ca.pem"))
                .withClientCertificate(folder.resolve("cert.pem"), folder.resolve("key.pem")));
  }

  @ParameterizedTest
  @MethodSource("commandsWithCluster")
  void takesSavedLoginAndCertificates(String command) {
    assertHasSavedAccess(resolve(command).cluster());
    assertHasSavedAccess(resolve(command + " --endpoints " + MEMBER).cluster());
  }

  @ParameterizedTest
  @MethodSource("commandsWithRepository")
  void takesSavedKeysetKeysAndProxy(String command) throws IOException {
    Resolved resolved = resolve(command);

    assertThat(CommandAccess.partsOf(resolved.command(), KeysetOption.class))
        .isNotEmpty()
        .allSatisfy(keyset -> assertThat(keyset.address()).contains(folder + "/keyset.json"));
    try (ObjectStore store = resolved.access().repository().orElseThrow().openStore()) {
      assertThat(store.size("absent")).isEmpty();
    }
    assertThat(bucketLogins).isNotEmpty().allMatch(login -> login.contains("=saved-access/"));
  }

  @Test
  void consoleTakesSavedKeysAndProxy() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("console.yaml"),
            """
            clusters:
              prod:
                source: {endpoints: ['%2$s']}
                repository: {address: '%3$s', access-key-file: %1$s/access, secret-key-file: %1$s/secret}
            """
                .formatted(folder, proxy.hiddenAddress(), repository()));
    Shutdown shutdown = new Shutdown();
    StringWriter output = new StringWriter();
    PrintWriter printed = new PrintWriter(output);
    String[] line =
        Cli.words(
            "console --listen 127.0.0.1:0 --config "
                + file
                + " --audit-log "
                + folder.resolve("audit"));
    FutureTask<Integer> console =
        new FutureTask<>(
            () ->
                Lodestone.run(
                    shutdown, new SettingsLocation(environment, folder), printed, printed, line));
    new Thread(console, "console").start();
    try {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !bucketLogins.isEmpty() || console.isDone());
    } finally {
      shutdown.ask();
    }

    assertThat(console.get()).as("%s", output).isZero();
    assertThat(bucketLogins).isNotEmpty().allMatch(login -> login.contains("=saved-access/"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --undo", " --rejoin", " --if-needed"})
  void recoverTakesSavedLoginAndCertificate(String mode) {
    Resolved resolved = resolve("recover" + mode);

    assertThat(RecoverLogin.of(resolved.command(), resolved.access()))
        .isEqualTo(
            new MemberLogin(
                Optional.of("root"),
                "saved-password",
                Optional.of(folder + "/cert.pem"),
                Optional.of(folder + "/key.pem"),
                Optional.of(savedOrigin()),
                false));
  }

  private String savedOrigin() {
    return "the user root came from %1$s/agent.yaml:8, and the password from %1$s/password"
        .formatted(folder);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cold", "copy", "v2"})
  void namesLinesOfLoginInOwnFile(String command) throws IOException {
    Path file =
        Files.writeString(folder.resolve("own.yaml"), "endpoints: a:1\nuser: ann\npassword: own\n");
    String line = "migrate " + command + " --config " + file;

    assertThat(origin(line))
        .isEqualTo("the user ann came from %1$s:2, and the password from %1$s:3".formatted(file));
    assertThat(resolve(line + " --endpoints b:2").cluster().endpoints())
        .containsExactly(Endpoint.parse("b:2"));
  }

  @Test
  void refusesColdMigrationOfSavedRepositoryWithoutNamedDestination() {
    environment.put("ETCDCTL_ENDPOINTS", proxy.hiddenAddress());

    Cli.Outcome refused =
        Cli.run(
            new SettingsLocation(environment, folder),
            Cli.words("migrate cold --timeout 1s --dir " + folder.resolve("cold")));

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("--endpoints", "name the destination");
    assertThat(bucketLogins).isEmpty();
    assertThat(folder.resolve("cold")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cold --repository a", "cold --from-snapshot-file a", "copy", "v2"})
  void selectsNoClusterForMigrationWithNamedSource(String command) {
    environment.put("LODESTONE_CLUSTER", "prod");
    assertThat(resolve("migrate " + command).access().cluster()).isEmpty();
  }

  @Test
  void ctlTakesSavedLoginAndServerName() throws IOException {
    Path settings = folder.resolve("agent.yaml");
    Files.writeString(
        settings,
        Files.readString(settings)
            .replace("user: root", "user: root\n      tls-server-name: etcd"));

    ConnectionSettings saved = ctl("get a");

    assertThat(saved.endpoints()).startsWith(MEMBER);
    assertThat(saved.tls().serverName()).contains("etcd");
    assertThat(saved.tls().keyFile()).contains(folder.resolve("key.pem"));
    assertThat(saved.credentials().orElseThrow().password()).isEqualTo("saved-password");
    assertThat(ctl("--user bob:own get a").credentials().orElseThrow().password()).isEqualTo("own");
    assertThat(ctl("--endpoints b:1 get a").credentials()).isEmpty();
  }

  private ConnectionSettings ctl(String line) throws IOException {
    Map<String, String> variables =
        Map.of("LODESTONE_CONFIG", folder + "/agent.yaml", "LODESTONE_CLUSTER", "prod");
    OutputStream none = OutputStream.nullOutputStream();
    CtlHost host =
        new StreamHost(
            InputStream.nullInputStream(), none, none, variables, folder, Optional.empty());
    try (CtlSession session = CtlSession.open(new CtlBackups())) {
      return new CommandRunner(Ctl.commands(), host, session, CommandStyle.ETCDCTL)
          .parse(
              Stream.of(Cli.words(line)).map(ByteString::copyFromUtf8).map(Argument::of).toList())
          .settings();
    }
  }

  @Test
  void addsSavedLoginToExportedEndpointsAndCertificate() {
    environment.putAll(
        Map.of(
            "ETCDCTL_ENDPOINTS",
            MEMBER,
            "ETCDCTL_CERT",
            folder + "/cert.pem",
            "ETCDCTL_KEY",
            folder + "/key.pem"));
    assertHasSavedAccess(resolve("inspect").cluster());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--endpoints https://127.0.0.1:3379",
        "--endpoints http://127.0.0.1:2379",
        "--endpoints " + MEMBER + ",https://127.0.0.1:3379",
        "--endpoints " + MEMBER + " --cert admin.pem --key admin.key"
      })
  void withholdsSavedLoginFromOtherEndpointsAndCertificates(String options) {
    assertThat(resolve("reclaim " + options).cluster().credentials()).isEmpty();
  }

  @Test
  void goesOnIfSettingsThatWereNotSelectedCannotBeRead() throws IOException {
    Files.delete(folder.resolve("password"));
    assertThat(resolve("reclaim --endpoints " + MEMBER).cluster().credentials()).isEmpty();
  }

  @Test
  void prefersOptionsThenSelectedSettingsThenVariables() {
    environment.putAll(Map.of("ETCDCTL_USER", "ann", "ETCDCTL_PASSWORD", "exported"));
    assertThat(origin("reclaim --cluster prod --user bob:own"))
        .isEqualTo("the user bob came from --user, and the password from --user");
    assertThat(origin("reclaim --cluster prod")).isEqualTo(savedOrigin());
    assertThat(origin("reclaim --endpoints " + MEMBER))
        .isEqualTo("the user ann came from ETCDCTL_USER, and the password from ETCDCTL_PASSWORD");
  }

  private String origin(String line) {
    return resolve(line).cluster().credentials().orElseThrow().origin().orElseThrow();
  }
}
