package io.lodestone.restore.peers;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.Revision;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.FollowOptions;
import io.lodestone.client.follow.EtcdClusterSource;
import io.lodestone.etcdfile.db.SnapshotFileSource;
import io.lodestone.restore.Restore;
import io.lodestone.restore.machine.Installation.ClientAccess;
import io.lodestone.restore.machine.Machine;
import io.lodestone.restore.plan.HashProof;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.remedy.RecoveryRemedy;
import io.lodestone.revisions.RevisionRecord;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.RowScan;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.Complete;
import io.lodestone.revisions.StreamItem.End;
import io.lodestone.revisions.digest.HashKv;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Asks members whether they have a quorum, and proves the data of the machine's own. Immutable. */
public final class MemberProbe {
  private static final Duration QUICK = Duration.ofSeconds(2);

  /** A member needs about two seconds for the hash of each GiB. */
  private static final Duration PATIENT = Duration.ofSeconds(30);

  private static final Set<ErrorCode> LOGIN_NEEDED =
      EnumSet.of(
          ErrorCode.USER_EMPTY,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.USER_NOT_FOUND,
          ErrorCode.AUTHENTICATION_FAILED);

  private final ClientAccess access;
  private final LoginChoice logins;

  public MemberProbe(
      Machine machine, ClientAccess access, MemberLogin login, List<MemberLogin> saved) {
    this.access = access;
    this.logins = new LoginChoice(machine, access, login, saved);
  }

  private EtcdConnection connect(String endpoint, Duration timeout) {
    return EtcdConnection.open(options(endpoint, timeout));
  }

  public ClientOptions options(String endpoint, Duration timeout) {
    return logins.at(endpoint, timeout).options();
  }

  LoginChoice logins() {
    return logins;
  }

  static boolean needsLogin(LodestoneException failure) {
    return Throwables.getCausalChain(failure).stream()
        .anyMatch(
            cause ->
                cause instanceof StoreException refusal && LOGIN_NEEDED.contains(refusal.code()));
  }

  /** Empty once the member has a quorum, else why it seems not to. */
  public Optional<String> probe() {
    try (EtcdConnection member = connect(access.endpoint(), QUICK)) {
      long unused = member.revision(member.endpoints().get(0));
      return Optional.empty();
    } catch (LodestoneException e) {
      // A member checks permissions after it has confirmed its leader.
      return needsLogin(e) ? Optional.empty() : Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Compares the member's HashKV with that of the source, which is read again. If clients have
   * written already, the hash includes the first revision after the recovery.
   *
   * @param peerUrls identify the member, whose client URL may be shared
   */
  public HashProof prove(List<String> peerUrls, RecoveryPlan plan, Restore source, Path scratch)
      throws IOException, InterruptedException {
    LoginChoice.Chosen login = logins.at(access.endpoint(), PATIENT);
    try (EtcdConnection member = EtcdConnection.open(login.options())) {
      Endpoint endpoint = member.endpoints().get(0);
      member.memberList().stream()
          .filter(listed -> !Collections.disjoint(listed.getPeerURLsList(), peerUrls))
          .findFirst()
          .ifPresent(own -> member.expectMember(endpoint, own.getID()));
      long start = plan.newRevision();
      HashKVResponse answer = member.hashKv(endpoint, 0);
      List<RevisionRecord> later = new ArrayList<>();
      later.add(new RevisionRecord(new Revision(start, 0), false, ByteString.EMPTY));
      long revision = Math.min(answer.getHeader().getRevision(), start + 1);
      if (revision > start) {
        answer = member.hashKv(endpoint, revision);
        later.addAll(firstChanges(member, start, scratch));
      }
      HashKv found = new HashKv(answer.getHash(), answer.getCompactRevision(), revision);
      if (revision < start || !HashKv.like(found, rows(source, later)).equals(found)) {
        throw new CorruptDataException(
                "the member at "
                    + endpoint
                    + " does not serve what was restored: its HashKV is "
                    + found,
                "check that it uses the data directory in the plan")
            .remediedBy(RecoveryRemedy.UNDO);
      }
      return new HashProof(
          Optional.of(Integer.toUnsignedLong(found.hash())), "", Optional.of(revision));
    } catch (LodestoneException e) {
      if (needsLogin(e)) {
        return new HashProof(
            Optional.empty(),
            String.join(
                "; ",
                Iterables.concat(
                    List.of("reading its hash requires a root login"), login.refusals())));
      }
      if (e instanceof StoreException refusal && refusal.code() == ErrorCode.COMPACTED) {
        return new HashProof(Optional.empty(), "it has since compacted the restored revision");
      }
      throw e;
    }
  }

  private static List<RevisionRecord> firstChanges(EtcdConnection member, long after, Path scratch)
      throws IOException, InterruptedException {
    List<RevisionRecord> rows = new ArrayList<>();
    RevisionSource cluster =
        new EtcdClusterSource(
            member, SnapshotFileSource::new, FollowOptions.in(scratch), Clock.systemUTC());
    try (RevisionStream changes = cluster.openAfter(after)) {
      while (true) {
        StreamItem item = changes.next();
        if (item instanceof RevisionRecord row) {
          rows.add(row);
        } else if (item instanceof Complete mark && mark.revision() > after) {
          return rows;
        } else if (item instanceof BaseStart) {
          throw new StoreException(ErrorCode.COMPACTED);
        }
      }
    }
  }

  private static RowScan rows(Restore source, List<RevisionRecord> later) {
    return visitor -> {
      Revision last = new Revision(0, 0);
      try (RevisionStream stream = source.openForNewCluster()) {
        for (StreamItem item = stream.next(); !(item instanceof End); item = stream.next()) {
          // A detour around damage repeats rows.
          if (item instanceof RevisionRecord row && row.revision().isAfter(last)) {
            last = row.revision();
            if (!visitor.row(row)) {
              return;
            }
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while the source was hashed");
      }
      for (RevisionRecord row : later) {
        if (!visitor.row(row)) {
          return;
        }
      }
    };
  }
}
