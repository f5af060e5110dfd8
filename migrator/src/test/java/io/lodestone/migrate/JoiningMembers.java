package io.lodestone.migrate;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.sandbox.EtcdRelease;
import io.lodestone.sandbox.FreePorts;
import io.lodestone.testkit.SecuredEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** New members of stock etcd that a start command runs with the settings that it is given. */
final class JoiningMembers implements AutoCloseable {
  private final Path folder;
  private final List<MemberSpec> specs = new ArrayList<>();
  private final List<String> endpoints = new ArrayList<>();
  private final Path script;

  /** Members for a cluster of {@link SecuredEtcd}. */
  JoiningMembers(EtcdRelease release, int count, Path folder) throws IOException {
    this(release, count, folder, SecuredEtcd.flags());
  }

  static JoiningMembers plain(EtcdRelease release, int count, Path folder) throws IOException {
    return new JoiningMembers(release, count, folder, new String[0]);
  }

  /** Members that have TLS, but ask no client for a certificate. */
  static JoiningMembers unguarded(EtcdRelease release, int count, Path folder) throws IOException {
    String[] serverFiles =
        Stream.of(SecuredEtcd.flags())
            .filter(flag -> flag.startsWith("--cert-file") || flag.startsWith("--key-file"))
            .toArray(String[]::new);
    return new JoiningMembers(release, count, folder, serverFiles);
  }

  private JoiningMembers(EtcdRelease release, int count, Path folder, String[] tlsFlags)
      throws IOException {
    String scheme = tlsFlags.length == 0 ? "http://" : "https://";
    this.folder = Files.createDirectories(folder);
    StringBuilder cases = new StringBuilder();
    for (int i = 1; i <= count; i++) {
      specs.add(new MemberSpec("new" + i, List.of("http://127.0.0.1:" + FreePorts.take())));
      endpoints.add("127.0.0.1:" + FreePorts.take());
      cases.append("new%s) url=%s ;;\n".formatted(i, scheme + endpoints.get(i - 1)));
    }
    this.script =
        Files.writeString(
            folder.resolve("start.sh"),
            """
            cd %s
            case $ETCD_NAME in
            %s esac
            %s --listen-client-urls $url --advertise-client-urls $url \\
              --listen-peer-urls $ETCD_INITIAL_ADVERTISE_PEER_URLS >>$ETCD_NAME.log 2>&1 &
            echo $! >>pids
            """
                .formatted(folder, cases, release.etcd() + " " + String.join(" ", tlsFlags)));
  }

  List<MemberSpec> specs() {
    return specs;
  }

  List<String> endpoints() {
    return endpoints;
  }

  String startCommand() {
    return "sh " + script;
  }

  static MigrationOptions.Hooks hooks(String start) {
    Optional<String> none = Optional.empty();
    return new MigrationOptions.Hooks(Optional.of(start), none, none, none, none, none);
  }

  @Override
  public void close() throws IOException {
    Path pids = folder.resolve("pids");
    for (String pid : Files.exists(pids) ? Files.readAllLines(pids) : List.<String>of()) {
      ProcessHandle.of(Long.parseLong(pid))
          .filter(process -> process.info().command().orElse("").endsWith("/etcd"))
          .ifPresent(ProcessHandle::destroyForcibly);
    }
  }
}
