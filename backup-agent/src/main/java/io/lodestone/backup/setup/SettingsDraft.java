package io.lodestone.backup.setup;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Credentials;
import io.lodestone.json.JsonMappers;
import io.lodestone.repository.RepositoryReference;
import io.lodestone.repository.RetentionPolicy;
import io.lodestone.repository.objects.ObjectStoreCredentials;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.tls.SecretSource;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * New settings of an agent for one cluster, with the files of their secrets. Immutable.
 *
 * @param name the cluster's name
 * @param keyset the address of the keys; empty for a backup that is not encrypted
 * @param keepsAgent whether the kept files include these settings and their secrets
 * @param urls of the receivers of notifications, by their names in the settings
 * @param command the program that gets notifications
 * @param etcdBinary the stock etcd for drills
 */
record SettingsDraft(
    Path file,
    String name,
    ClientOptions source,
    String repository,
    Optional<ObjectStoreCredentials> credentials,
    Optional<String> keyset,
    boolean keepsFiles,
    boolean keepsAgent,
    RetentionPolicy keep,
    Map<String, String> urls,
    Optional<Path> command,
    Optional<Path> etcdBinary) {
  static final String HEADING =
      "# After a change: lodestone backup agent --check, then reload the agent.";

  /** Where a secret of a cluster is kept, beside its settings. */
  static Path secretFile(Path settings, String cluster, String secret) {
    return settings.resolveSibling(cluster + "." + secret);
  }

  /** The content of each file that the settings refer to, except for the keyset. */
  Map<Path, String> secrets() {
    Map<Path, String> secrets = new LinkedHashMap<>();
    source.credentials().ifPresent(login -> secrets.put(secret("password"), login.password()));
    credentials.ifPresent(
        keys -> {
          secrets.put(secret("access-key"), keys.accessKey());
          secrets.put(secret("secret-key"), keys.secretKey());
        });
    urls.forEach((receiver, url) -> secrets.put(secret(receiver), url));
    return secrets;
  }

  private Path secret(String setting) {
    return secretFile(file, name, setting);
  }

  String toYaml() {
    List<String> lines = new ArrayList<>();
    lines.add(HEADING);
    lines.add("clusters:");
    lines.add("  " + quoted(name) + ":");
    addSection(lines, "source", sourceAccess().toSettings());
    addSection(lines, "repository", repositoryReference().toSettings());
    lines.add("    create-repository: false    # a missing one is an alarm");
    if (keepsFiles && keepsAgent) {
      lines.add(
          "    keep-files:    # with the agent's own, so that a recovery brings it back; never list the keyset");
      lines.add("      - auto");
      Stream.concat(
              Stream.of(file, file.resolveSibling(AgentFiles.ENVIRONMENT)),
              secrets().keySet().stream())
          .forEach(own -> lines.add("      - " + quoted(own.toString())));
    } else if (keepsFiles) {
      lines.add("    keep-files: auto");
    }
    lines.add("    keep: " + keep.text());
    etcdBinary.ifPresent(program -> lines.add("    etcd-binary: " + quoted(program.toString())));
    lines.add("    schedules:    # in UTC");
    lines.add("      base: daily at 02:30");
    lines.add("      compact: every 10m");
    lines.add("      expire: daily at 04:00");
    lines.add("      drill: daily at 05:00");
    lines.add("      verify: sundays at 06:00");
    lines.add("      inspect: every hour");
    if (!urls.isEmpty() || command.isPresent()) {
      lines.add("    notify:");
      urls.keySet().forEach(receiver -> lines.add(reference(receiver)));
      command.ifPresent(program -> lines.add(path("command", program)));
    }
    return String.join("\n", lines) + "\n";
  }

  private ClusterAccess sourceAccess() {
    return ClusterAccess.of(source)
        .withLogin(
            new ClusterLogin(
                source.credentials().map(Credentials::user),
                file.toString(),
                source.credentials().map(any -> saved("password"))));
  }

  private RepositoryReference repositoryReference() {
    return new RepositoryReference(
        repository,
        keyset,
        credentials.map(
            any ->
                new RepositoryReference.BucketKeys(
                    saved("access-key"), saved("secret-key"), Optional.empty())));
  }

  private SecretSource saved(String setting) {
    return new SecretSource.InFile(secret(setting));
  }

  private static void addSection(List<String> lines, String name, Map<String, Object> settings) {
    lines.add("    " + name + ":");
    settings.forEach((setting, value) -> lines.add("      " + setting + ": " + yaml(value)));
  }

  private static String yaml(Object value) {
    if (value instanceof List<?> endpoints) {
      return EndpointsText.format(endpoints);
    }
    return value instanceof Boolean
        ? value.toString()
        : quoted((value instanceof Path path ? path.toAbsolutePath() : value).toString());
  }

  private String reference(String secret) {
    return path(secret + "-file", secret(secret));
  }

  private static String path(String name, Path value) {
    return setting(name, value.toAbsolutePath().toString());
  }

  private static String setting(String name, String value) {
    return "      " + name + ": " + quoted(value);
  }

  /** A string of JSON is one of YAML. */
  static String quoted(String value) {
    return value.matches("[a-z/][A-Za-z0-9_./-]*[-/.][A-Za-z0-9_./-]*")
        ? value
        : JsonMappers.plain().getNodeFactory().textNode(value).toString();
  }
}
