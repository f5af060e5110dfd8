package io.lodestone.migrate;

import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.member.MemberSpec;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * How a migration moves and proves the data. Immutable.
 *
 * @param copyUsers whether a destination that runs already gets the source's users, roles and
 *     passwords in place of its own; one whose data are written always does
 * @param peerTls the files for peer URLs with https; if empty, those for the destination's clients
 * @param newMembers for {@link MigrationMethod#BY_MEMBERS}, in the order of the destination's
 *     endpoints
 * @param hosts take the place of a start command
 * @param retireCommand stops the source, or disconnects its clients
 * @param retirement does the same, after that command
 * @param machines are set up and retired by the migration
 */
@NullMarked
public record MigrationStrategy(
    MigrationMethod method,
    HashTiming hashTiming,
    boolean copyUsers,
    Optional<TlsOptions> peerTls,
    List<MemberSpec> newMembers,
    Optional<MemberHosts> hosts,
    Optional<String> retireCommand,
    Optional<SourceRetirement> retirement,
    Optional<Machines> machines) {
  public static final MigrationStrategy DEFAULT =
      new MigrationStrategy(
          MigrationMethod.BY_API,
          HashTiming.BY_SIZE,
          false,
          Optional.empty(),
          List.of(),
          Optional.empty());

  public MigrationStrategy {
    newMembers = List.copyOf(newMembers);
  }

  /** A strategy that changes no machines. */
  public MigrationStrategy(
      MigrationMethod method,
      HashTiming hashTiming,
      boolean copyUsers,
      Optional<TlsOptions> peerTls,
      List<MemberSpec> newMembers,
      Optional<MemberHosts> hosts,
      Optional<String> retireCommand,
      Optional<SourceRetirement> retirement) {
    this(
        method,
        hashTiming,
        copyUsers,
        peerTls,
        newMembers,
        hosts,
        retireCommand,
        retirement,
        Optional.empty());
  }

  /** A strategy that leaves the source running. */
  public MigrationStrategy(
      MigrationMethod method,
      HashTiming hashTiming,
      boolean copyUsers,
      Optional<TlsOptions> peerTls,
      List<MemberSpec> newMembers,
      Optional<MemberHosts> hosts) {
    this(
        method,
        hashTiming,
        copyUsers,
        peerTls,
        newMembers,
        hosts,
        Optional.empty(),
        Optional.empty());
  }

  /** Whether the migration ends by retiring the source. */
  public boolean retiresSource() {
    return retireCommand.isPresent()
        || retirement.isPresent()
        || (machines.isPresent() && method != MigrationMethod.BY_MEMBERS);
  }
}
