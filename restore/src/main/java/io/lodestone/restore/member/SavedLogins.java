package io.lodestone.restore.member;

import com.google.protobuf.ByteString;
import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClusterAccess;
import io.lodestone.client.Endpoint;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.access.AccessResolver;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.peers.MemberLogin;
import java.io.IOException;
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
public final class SavedLogins {
  private SavedLogins() {}

  /** Returns those of the machine, then the kept ones. */
  static List<MemberLogin> of(Machine machine, List<KeptFile> kept, Installation member) {
    Predicate<ClusterAccess> hasMember =
        access ->
            member.clientUrls().stream().map(Endpoint::parse).anyMatch(access.members()::contains);
    return Stream.concat(
            find(machine::text, hasMember).stream(), findKept(kept, hasMember).stream())
        .toList();
  }

  /** Returns the kept user and password, if the kept settings have only one cluster. */
  public static Optional<MemberLogin> keptIn(List<KeptFile> kept) {
    return findKept(kept, access -> false).filter(login -> login.user().isPresent());
  }

  private static Optional<MemberLogin> findKept(
      List<KeptFile> kept, Predicate<ClusterAccess> hasMember) {
    return find(textsOf(kept), hasMember)
        .map(
            login ->
                login.withOrigin(login.origin().map(text -> text + ", as kept in the backup")));
  }

  private static AccessResolver.Texts textsOf(List<KeptFile> kept) {
    return path ->
        kept.stream()
            .filter(file -> file.path().equals(path))
            .findFirst()
            .flatMap(KeptFile::content)
            .map(ByteString::toStringUtf8);
  }

  private static Optional<MemberLogin> find(
      AccessResolver.Texts files, Predicate<ClusterAccess> hasMember) {
    try {
      return AccessResolver.savedIn(files, hasMember)
          .map(access -> MemberLogin.of(access, Map.of()));
    } catch (IOException | LodestoneException e) {
      LoggerFactory.getLogger(SavedLogins.class)
          .atWarn()
          .addKeyValue("reason", FailureText.of(e))
          .log("cannot use the login in the agent's settings");
      return Optional.empty();
    }
  }
}
