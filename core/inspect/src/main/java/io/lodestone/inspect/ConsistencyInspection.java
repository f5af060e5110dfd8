package io.lodestone.inspect;

import io.lodestone.api.ErrorCode;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.ClusterSurvey;
import io.lodestone.client.Endpoint;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.compare.MemberComparison;
import io.lodestone.compare.MemberComparison.Outcome;
import io.lodestone.inspect.InspectionFinding.Kind;
import io.lodestone.revisions.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks whether all members of a cluster hold the same data. First compares their HashKV, for
 * which each member reads its whole database. If a member differs from most of the others, the
 * inspection downloads a snapshot from it and one from another member. A digest over both snapshots
 * then names the keys that differ. Without a work directory, it reads the current keys of both
 * members instead, which takes little memory.
 */
public final class ConsistencyInspection implements Inspection {
  private final ClientOptions cluster;
  private final Optional<Path> workDirectory;
  private final long maxBytes;

  /**
   * @param workDirectory has free space for four databases
   * @param maxBytes the limit for a member's database, in bytes in use: larger ones are not
   *     compared, since a member of etcd answers neither writes nor linearizable reads while it
   *     computes its HashKV
   */
  public ConsistencyInspection(ClientOptions cluster, Path workDirectory, long maxBytes) {
    this(cluster, Optional.of(workDirectory), maxBytes);
  }

  /** An inspection that downloads no snapshots. */
  ConsistencyInspection(ClientOptions cluster, long maxBytes) {
    this(cluster, Optional.empty(), maxBytes);
  }

  private ConsistencyInspection(
      ClientOptions cluster, Optional<Path> workDirectory, long maxBytes) {
    this.cluster = cluster;
    this.workDirectory = workDirectory;
    this.maxBytes = maxBytes;
  }

  @Override
  public String name() {
    return "consistency";
  }

  @Override
  public List<InspectionFinding> inspect() throws IOException, InterruptedException {
    if (cluster.endpoints().size() < 2) {
      return List.of(
          InspectionFinding.fine(
              "cluster", "only one member was given, so there is nothing to compare"));
    }
    List<EtcdConnection> opened = new ArrayList<>();
    try {
      for (Endpoint member : cluster.endpoints()) {
        opened.add(EtcdConnection.open(cluster.withEndpoints(List.of(member))));
      }
      return inspectMembers(opened);
    } finally {
      opened.forEach(EtcdConnection::close);
    }
  }

  private List<InspectionFinding> inspectMembers(List<EtcdConnection> members)
      throws IOException, InterruptedException {
    List<InspectionFinding> seen = new ArrayList<>();
    List<EtcdConnection> comparable = new ArrayList<>();
    Map<List<Long>, String> firstEndpoints = new HashMap<>();
    long inUse = 0;
    for (EtcdConnection member : members) {
      String who = member.endpoints().get(0).toString();
      try {
        StatusResponse status = status(member);
        inUse = Math.max(inUse, status.getDbSizeInUse());
        long id = status.getHeader().getMemberId();
        String first = null;
        if (id != 0 && !status.getIsLearner()) {
          member.expectMember(member.endpoints().get(0), id);
          first = firstEndpoints.putIfAbsent(List.of(status.getHeader().getClusterId(), id), who);
        }
        if (first != null) {
          seen.add(duplicate(who, first, member));
        } else if (status.getIsLearner()) {
          seen.add(InspectionFinding.fine(who, "not compared: learners do not serve hashes"));
        } else {
          comparable.add(member);
        }
      } catch (UnavailableException e) {
        seen.add(
            InspectionFinding.problem(who, "was not compared: " + e.getMessage(), e.hint())
                .remediedBy(e.remedies())
                .as(Kind.UNREACHABLE));
      }
    }
    if (inUse > maxBytes) {
      seen.add(tooLarge(inUse));
    } else if (comparable.size() > 1) {
      seen.addAll(compare(comparable));
    }
    return seen;
  }

  /**
   * The member's status; empty if the user has no permission. Hashes then fail for the same reason,
   * with a message.
   */
  private static StatusResponse status(EtcdConnection member) {
    try {
      return member.status(member.endpoints().get(0));
    } catch (StoreException e) {
      return StatusResponse.getDefaultInstance();
    }
  }

  /** A Service beside the endpoints of all members hides nobody, and needs no warning. */
  private InspectionFinding duplicate(String endpoint, String first, EtcdConnection member) {
    String what = "leads to the same member as " + first + ", which counts once";
    return cluster.endpoints().size() > member.memberList().size()
        ? InspectionFinding.fine(endpoint, what)
        : InspectionFinding.warning(endpoint, what, ClusterSurvey.USE_OWN_ENDPOINTS)
            .as(Kind.MEMBERSHIP);
  }

  private static InspectionFinding tooLarge(long inUse) {
    return InspectionFinding.fine(
            "cluster",
            "was not compared: with "
                + (inUse >> 20)
                + " MiB in use, hashing would block each member's writes for a while")
        .remediedBy(List.of(InspectionRemedy.COMPARE_ANYWAY));
  }

  private List<InspectionFinding> compare(List<EtcdConnection> members)
      throws IOException, InterruptedException {
    List<InspectionFinding> seen = new ArrayList<>();
    try {
      Outcome outcome = outcome(members);
      outcome
          .others()
          .forEach((member, result) -> seen.add(toFinding(outcome.reference(), member, result)));
    } catch (LodestoneException e) {
      if (e instanceof StoreException refused && refused.code() == ErrorCode.USER_EMPTY) {
        throw e;
      }
      for (EtcdConnection member : members.subList(1, members.size())) {
        String pair = pair(member.endpoints().get(0), members.get(0).endpoints().get(0));
        seen.add(InspectionFinding.failed(pair, e));
      }
    }
    return seen;
  }

  private Outcome outcome(List<EtcdConnection> members) throws IOException, InterruptedException {
    if (workDirectory.isEmpty()) {
      return new MemberComparison(members, Optional.empty()).compare();
    }
    try (ScratchDirectory work = ScratchDirectory.create(workDirectory.get(), "inspect")) {
      return new MemberComparison(members, Optional.of(work.path())).compare();
    }
  }

  private static String pair(Endpoint member, Endpoint reference) {
    return member + " and " + reference;
  }

  private static InspectionFinding toFinding(
      Endpoint reference, Endpoint member, ComparisonResult result) {
    String at = " at revision " + result.revision();
    return result.equal()
        ? InspectionFinding.fine(
                pair(member, reference),
                "have the same data" + at + ", verified by " + result.proof())
            .as(Kind.MEMBERS_EQUAL)
        : InspectionFinding.problem(
                pair(member, reference),
                "differ" + at + (result.keys().isEmpty() ? ": " : " in ") + result.shown(),
                "find out which is right (backup history KEY), remove the other member, and add it again")
            .as(Kind.MEMBERS_DIFFER);
  }
}
