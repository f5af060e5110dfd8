package io.lodestone.restore.peers;

import com.google.common.collect.Comparators;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthUserListRequest;
import io.lodestone.api.etcdserverpb.AuthUserListResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.TlsOptions;
import io.lodestone.restore.machine.Installation.ClientAccess;
import io.lodestone.restore.machine.Machine;
import io.lodestone.tls.PemFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses the login with which a member is asked: the first one that has the root role. The given
 * one comes first, then the saved ones, then a certificate alone. A restored cluster has the
 * passwords of its point, so the newest one may be wrong. Immutable.
 */
final class LoginChoice {
  private static final Duration LONGEST_TRIAL = Duration.ofSeconds(5);

  private final Machine machine;
  private final ClientAccess access;
  private final List<MemberLogin> candidates;

  /**
   * The options to connect with.
   *
   * @param refusals a sentence for each login that was refused; none if one was accepted
   */
  record Chosen(ClientOptions options, List<String> refusals) {}

  LoginChoice(Machine machine, ClientAccess access, MemberLogin given, List<MemberLogin> saved) {
    this.machine = machine;
    this.access = access;
    List<MemberLogin> all = new ArrayList<>();
    if (!given.equals(MemberLogin.NONE)) {
      all.add(given);
    }
    saved.stream()
        .filter(
            one -> one.certificateFile().map(file -> machine.find(file).isPresent()).orElse(true))
        .forEach(all::add);
    all.add(withoutUser(given));
    all.add(MemberLogin.NONE);
    Map<List<Object>, MemberLogin> distinct = new LinkedHashMap<>();
    // An equal login keeps its place, and takes the later origin, which names this machine's files.
    all.forEach(one -> distinct.put(List.of(one.user(), one.password(), tls(one)), one));
    this.candidates = List.copyOf(distinct.values());
  }

  private static MemberLogin withoutUser(MemberLogin login) {
    return login.withUserOf(MemberLogin.NONE);
  }

  boolean hasUser() {
    return candidates.stream().anyMatch(one -> one.user().isPresent());
  }

  /** Whether there is a user, or a certificate with root's name. Asks nobody. */
  boolean mayBeRoot() {
    return hasUser()
        || candidates.stream()
            .flatMap(one -> tls(one).certificateFile().stream())
            .anyMatch(LoginChoice::isOfRoot);
  }

  private static boolean isOfRoot(Path certificate) {
    try {
      String subject =
          PemFiles.certificates(certificate).get(0).getSubjectX500Principal().getName();
      return subject.matches("(.*,)?CN=root(,.*)?");
    } catch (LodestoneException e) {
      return false; // A certificate that cannot be read is no login.
    }
  }

  /** Returns options with the first certificate and no user. Asks nobody. */
  ClientOptions withoutUser(String endpoint, Duration timeout) {
    return options(withoutUser(candidates.get(0)), endpoint, timeout);
  }

  /** Tries the logins at a member, if there are several. */
  Chosen at(String endpoint, Duration timeout) {
    Optional<MemberLogin> unanswered = Optional.empty();
    Optional<MemberLogin> limited = Optional.empty();
    List<String> refusals = new ArrayList<>();
    for (MemberLogin login : candidates) {
      // After a member has not answered, only another certificate can help.
      if (unanswered.filter(earlier -> tls(earlier).equals(tls(login))).isPresent()) {
        continue;
      }
      try {
        if (candidates.size() > 1) {
          requireRoot(options(login, endpoint, Comparators.min(timeout, LONGEST_TRIAL)));
        }
        return new Chosen(options(login, endpoint, timeout), List.of());
      } catch (LodestoneException e) {
        if (!MemberProbe.needsLogin(e)) {
          unanswered = unanswered.or(() -> Optional.of(login));
        } else if (login.user().isPresent()) {
          boolean lacksRole =
              e instanceof StoreException refusal && refusal.code() == ErrorCode.PERMISSION_DENIED;
          limited = limited.or(() -> Optional.of(login).filter(any -> lacksRole));
          refusals.add(
              login
                      .origin()
                      .orElse("the user " + login.user().get() + " and its password were given")
                  + (lacksRole ? ", but it lacks the root role" : ", but the member refused them"));
        }
      }
    }
    MemberLogin best = unanswered.orElse(limited.orElse(withoutUser(candidates.get(0))));
    return new Chosen(options(best, endpoint, timeout), refusals);
  }

  /** Only root may list the users, unless authentication is off. */
  private static void requireRoot(ClientOptions options) {
    try (EtcdConnection member = EtcdConnection.open(options)) {
      AuthUserListResponse unused =
          member.ask(
              member.endpoints().get(0),
              AuthGrpc.getUserListMethod(),
              AuthUserListRequest.getDefaultInstance());
    }
  }

  private ClientOptions options(MemberLogin login, String endpoint, Duration timeout) {
    ClientOptions options = ClientOptions.of(endpoint).withTimeouts(timeout, timeout);
    ClientOptions secured =
        options.endpoints().get(0).tls() ? options.withTls(tls(login)) : options;
    return login.user().map(user -> secured.withUser(user, login.password())).orElse(secured);
  }

  private TlsOptions tls(MemberLogin login) {
    return new TlsOptions(
        access.caFile().map(this::file),
        login.certificateFile().or(access::certificateFile).map(this::file),
        login.keyFile().or(access::keyFile).map(this::file),
        Optional.empty(),
        access.selfSigned());
  }

  private Path file(String path) {
    return machine.find(path).orElseGet(() -> machine.resolve(path));
  }
}
