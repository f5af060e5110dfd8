package io.lodestone.restore.drill;

import com.google.protobuf.ByteString;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Quantities;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.client.EtcdConnection;
import io.lodestone.restore.machine.controlplane.ApiServer;
import io.lodestone.restore.root.RootPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Checks that an API server with one machine's kept files can read the restored data. Immutable.
 */
@NullMarked
record KubernetesCheck(
    KeptMachine machine, ApiServer settings, Optional<Path> program, Path scratch) {
  static final String NAME = "API server";
  private static final String ENCRYPTION = "encryption-provider-config";

  /**
   * Only these flags are passed on. Others could write files or call services of the real cluster.
   */
  private static final List<String> PLAIN_FLAGS =
      List.of(
          "etcd-prefix",
          "feature-gates",
          "runtime-config",
          "service-account-issuer",
          "service-cluster-ip-range");

  private static final List<String> FILE_FLAGS =
      List.of(
          ENCRYPTION,
          "client-ca-file",
          "tls-cert-file",
          "tls-private-key-file",
          "service-account-key-file",
          "service-account-signing-key-file",
          "kubelet-client-certificate",
          "kubelet-client-key");

  RehearsalCheck run(EtcdConnection etcd) throws IOException, InterruptedException {
    List<String> flags =
        new ArrayList<>(
            List.of("--etcd-servers=unix://" + etcd.endpoints().get(0).socket().orElseThrow()));
    for (Map.Entry<String, String> flag : settings.flags().entrySet()) {
      if (PLAIN_FLAGS.contains(flag.getKey())) {
        flags.add("--" + flag.getKey() + "=" + flag.getValue());
      } else if (FILE_FLAGS.contains(flag.getKey())) {
        Optional<Path> copy = machine.copyOf(flag.getValue());
        if (copy.isEmpty()) {
          return RehearsalCheck.failed(NAME, "it cannot start without " + flag.getValue());
        }
        flags.add("--" + flag.getKey() + "=" + copy.get().toAbsolutePath());
      }
    }
    if (!settings.flags().containsKey(ENCRYPTION) && hasEncryptedSecret(etcd)) {
      return RehearsalCheck.failed(
          NAME, "Secrets are encrypted, and its flags name no encryption configuration");
    }
    Optional<String> obstacle = obstacle(etcd);
    return obstacle.isPresent() ? RehearsalCheck.skipped(NAME, obstacle.get()) : listObjects(flags);
  }

  private boolean hasEncryptedSecret(EtcdConnection etcd) {
    String prefix =
        Path.of("/", settings.flags().getOrDefault("etcd-prefix", "registry"), "secrets")
            .toString();
    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix + "/"))
            .setRangeEnd(ByteString.copyFromUtf8(prefix + "0"))
            .setLimit(20)
            .build();
    return etcd.range(first).getKvsList().stream()
        .anyMatch(secret -> secret.getValue().startsWith(ByteString.copyFromUtf8("k8s:enc:")));
  }

  private Optional<String> obstacle(EtcdConnection etcd) throws IOException, InterruptedException {
    Optional<Path> encryption =
        Optional.ofNullable(settings.flags().get(ENCRYPTION)).flatMap(machine::copyOf);
    // A network namespace does not hide the plugin's Unix socket.
    if (encryption.isPresent()
        && Files.readString(encryption.get(), StandardCharsets.ISO_8859_1).contains("unix:")) {
      return Optional.of("it needs a KMS plugin, which a rehearsal does not call");
    }
    if (etcd.options().credentials().isPresent()) {
      return Optional.of("etcd requires a login");
    }
    if (program.isEmpty() || kubectl().isEmpty()) {
      return Optional.of(
          "found no " + (program.isEmpty() ? "kube-apiserver" : "kubectl") + " program");
    }
    for (Path needed : List.of(program.get(), kubectl().orElseThrow())) {
      if (!RootPrograms.isTrusted(needed)) {
        return Optional.of("another user can change " + needed + ", so root does not run it");
      }
    }
    return IsolatedApiServer.canIsolate()
        ? Optional.empty()
        : Optional.of(
            "cannot create a network namespace; that needs unshare, nsenter, ip, and often root");
  }

  private Optional<Path> kubectl() {
    return program
        .map(server -> server.resolveSibling("kubectl"))
        .filter(Files::isExecutable)
        .or(() -> StockEtcd.find("kubectl"));
  }

  private RehearsalCheck listObjects(List<String> flags) throws IOException, InterruptedException {
    try (IsolatedApiServer server =
        IsolatedApiServer.start(
            program.orElseThrow(),
            kubectl().orElseThrow(),
            flags,
            Files.createTempDirectory(scratch, "api"))) {
      server.awaitServing();
      List<String> counts = new ArrayList<>();
      for (String kind : List.of("namespace", "node", "pod", "secret")) {
        counts.add(Quantities.count(server.count(kind + "s"), kind));
      }
      return RehearsalCheck.passed(NAME, "read " + String.join(", ", counts));
    } catch (LodestoneException e) {
      return RehearsalCheck.failed(NAME, String.valueOf(e.getMessage()));
    }
  }
}
