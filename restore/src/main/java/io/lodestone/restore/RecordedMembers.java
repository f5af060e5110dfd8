package io.lodestone.restore;

import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.repository.notes.MemberList;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.restore.remedy.RestoreRemedy;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.revisions.StreamItem;
import io.lodestone.revisions.StreamItem.BaseStart;
import io.lodestone.revisions.StreamItem.SideState;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * What a source knows of a cluster's members. Immutable.
 *
 * <p>In a database of etcd 3.5.1 to 3.5.19, a member that joined has no name, and stays a learner
 * after its promotion. Such a row cannot be told from that of a member that never started.
 *
 * @param members all of them, also learners and those without a name
 * @param reliable whether names and roles are known to be up to date
 */
@NullMarked
public record RecordedMembers(List<MemberList.Entry> members, boolean reliable) {
  private static final Pattern UPDATES_ROWS =
      Pattern.compile("3\\.([46-9]\\.[0-9]+|5\\.[2-9][0-9])\\b.*");

  public RecordedMembers {
    members = List.copyOf(members);
  }

  /** Reads the members of a lineage's newest base, or those that its agent has reported since. */
  public static RecordedMembers newest(RepositorySource lineage)
      throws IOException, InterruptedException {
    try (RevisionStream base = lineage.openSideState()) {
      return read(base, lastReported(lineage));
    }
  }

  /**
   * Reads {@code base} up to its first row.
   *
   * @param live the last list that an agent recorded; it counts unless a later base has other
   *     members
   */
  public static RecordedMembers read(RevisionStream base, Optional<MemberList> live)
      throws IOException, InterruptedException {
    List<MemberList.Entry> rows = new ArrayList<>();
    Instant capturedAt = Instant.MIN;
    String version = "";
    for (StreamItem item = base.next();
        item instanceof BaseStart || item instanceof SideState;
        item = base.next()) {
      if (item instanceof BaseStart start) {
        rows.clear();
        capturedAt = start.capturedAt();
        version = start.origin().serverVersion();
      } else if (item instanceof StreamItem.MemberState state) {
        rows.add(MemberList.Entry.of(state.member()));
      }
    }
    RecordedMembers ofBase =
        new RecordedMembers(
            rows,
            UPDATES_ROWS.matcher(version).matches()
                || rows.stream().allMatch(RecordedMembers::isNamed));
    return live.isPresent() && ofBase.isReplacedBy(live.get(), capturedAt)
        ? new RecordedMembers(live.get().members(), true)
        : ofBase;
  }

  /**
   * Returns whether a list counts instead of these rows, which a base has captured at that time.
   */
  boolean isReplacedBy(MemberList live, Instant capturedAt) {
    return !live.at().isBefore(capturedAt) || hasSameIds(live.members());
  }

  /** Returns the last list that the running cluster gave the agent of this lineage. */
  public static Optional<MemberList> lastReported(RepositorySource lineage) throws IOException {
    return lineage.notes().newest(MemberList.SERIES, MemberList.class, 1).stream().findFirst();
  }

  /** Takes the roles from Raft's configuration, unless that is unknown or has other members. */
  RecordedMembers withVoters(List<Long> voters) {
    Set<String> ids = voters.stream().map(Long::toHexString).collect(Collectors.toSet());
    if (ids.isEmpty() || !members.stream().map(MemberList.Entry::id).toList().containsAll(ids)) {
      return this;
    }
    List<MemberList.Entry> corrected =
        members.stream()
            .map(
                row ->
                    new MemberList.Entry(
                        row.id(),
                        row.name(),
                        row.peerUrls(),
                        row.clientUrls(),
                        !ids.contains(row.id())))
            .toList();
    return new RecordedMembers(
        corrected, corrected.stream().allMatch(row -> row.learner() || isNamed(row)));
  }

  /** Returns this list as reliable if it names all members but those that never started. */
  public RecordedMembers withUnstarted(Set<Long> unstarted) {
    Set<String> ids = unstarted.stream().map(Long::toHexString).collect(Collectors.toSet());
    return new RecordedMembers(
        members,
        reliable || members.stream().allMatch(row -> isNamed(row) || ids.contains(row.id())));
  }

  /** Returns whether another list has the same members, whatever their names and roles. */
  public boolean hasSameIds(List<MemberList.Entry> others) {
    return members.stream()
        .map(MemberList.Entry::id)
        .sorted()
        .toList()
        .equals(others.stream().map(MemberList.Entry::id).sorted().toList());
  }

  /** Returns the voters in the order of their names. Fails with a hint unless they are certain. */
  public List<MemberSpec> voters(Consumer<String> warnings) {
    List<MemberList.Entry> nameless = members.stream().filter(member -> !isNamed(member)).toList();
    if (!reliable) {
      throw new InvalidConfigException(
              "cannot tell which members vote: the source has no name for those at "
                  + nameless.stream()
                      .flatMap(member -> member.peerUrls().stream())
                      .sorted()
                      .collect(Collectors.joining(", "))
                  + ". Either they never started, or they joined under etcd 3.5.1 to 3.5.19,"
                  + " which record neither the name nor the promotion of such a member",
              "list the members of the new cluster"
                  + (namedVoters().isEmpty()
                      ? ""
                      : "; if those never started, it is " + InitialCluster.format(namedVoters())))
          .remediedBy(RestoreRemedy.NAME_MEMBERS);
    }
    for (MemberList.Entry member : members) {
      if (!member.learner() && !isNamed(member)) {
        warnings.accept(
            "skipping member "
                + member.id()
                + " at "
                + member.peerUrls()
                + ", which was added but never started");
      }
    }
    return namedVoters();
  }

  /** Returns the members that are known to vote. Unless the list is reliable, there may be more. */
  public List<MemberSpec> namedVoters() {
    return members.stream()
        .filter(member -> isNamed(member) && !member.learner())
        .map(member -> new MemberSpec(member.name(), member.peerUrls()))
        .sorted(Comparator.comparing(MemberSpec::name))
        .toList();
  }

  private static boolean isNamed(MemberList.Entry member) {
    return !member.name().isBlank() && !member.peerUrls().isEmpty();
  }
}
