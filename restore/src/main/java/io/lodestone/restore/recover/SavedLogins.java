package io.lodestone.restore.recover;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.ClusterLogin;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.AgentFiles;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.settings.AgentSettings;
import io.lodestone.tls.SecretSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Finds the logins that an agent's settings have for a member: on its machine, or among the files
 * that were kept of it. Settings that cannot be used have none. Stateless.
 */
final class SavedLogins {
  private static final Path SETTINGS = Path.of(AgentFiles.SETTINGS);

  private SavedLogins() {}

  /**
   * A login to try.
   *
   * @param origin says where each part came from
   */
  record Candidate(MemberLogin login, String origin) {}

  private interface Texts {
    Optional<String> of(String path) throws IOException;
  }

  /** Returns those of the machine, then the kept ones. */
  static List<Candidate> of(Machine machine, List<KeptFile> kept, Installation member) {
    Predicate<AgentSettings.Cluster> hasMember =
        cluster ->
            cluster.source().members().stream()
                .anyMatch(
                    endpoint ->
                        member.clientUrls().stream()
                            .map(Endpoint::parse)
                            .anyMatch(endpoint::equals));
    return Stream.concat(
            find(machine::text, hasMember, "").stream(),
            find(textsOf(kept), hasMember, ", as kept in the backup").stream())
        .toList();
  }

  /** Returns the kept user and password, if the kept settings have only one cluster. */
  static Optional<MemberLogin> keptIn(List<KeptFile> kept) {
    return find(textsOf(kept), cluster -> false, "")
        .map(Candidate::login)
        .filter(login -> login.user().isPresent());
  }

  private static Texts textsOf(List<KeptFile> kept) {
    return path ->
        kept.stream()
            .filter(file -> file.path().equals(path))
            .findFirst()
            .flatMap(KeptFile::content)
            .map(ByteString::toStringUtf8);
  }

  private static Optional<Candidate> find(
      Texts files, Predicate<AgentSettings.Cluster> hasMember, String remark) {
    try {
      List<AgentSettings.Cluster> clusters =
          AgentFiles.clustersIn(SETTINGS, files.of(AgentFiles.SETTINGS).orElse(""));
      List<AgentSettings.Cluster> own =
          clusters.stream()
              .filter(cluster -> clusters.size() == 1 || hasMember.test(cluster))
              .toList();
      if (own.isEmpty()) {
        return Optional.empty();
      }
      ClusterAccess access = own.get(0).source();
      ClusterLogin login = access.login();
      Optional<SecretSource> password =
          login.password().isPresent() ? read(login.password().get(), files) : Optional.empty();
      return Optional.of(
          new Candidate(
              MemberLogin.of(
                  access.withLogin(new ClusterLogin(login.user(), login.userOrigin(), password)),
                  Map.of()),
              login.origin().orElse("the certificate came from " + SETTINGS) + remark));
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(SavedLogins.class)
          .atWarn()
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot use the login in the agent's settings");
      return Optional.empty();
    }
  }

  private static Optional<SecretSource> read(SecretSource secret, Texts files) throws IOException {
    Optional<String> value =
        secret instanceof SecretSource.InFile named
            ? files.of(named.file().toString()).flatMap(text -> text.lines().findFirst())
            : files
                .of(SETTINGS.resolveSibling(AgentFiles.ENVIRONMENT).toString())
                .map(text -> secret.open(AgentFiles.variablesIn(text)).value());
    return value.map(text -> new SecretSource.Known(text, secret.origin()));
  }
}
