package io.lodestone.migrate;

import io.lodestone.api.Consent;
import io.lodestone.client.ClientOptions;
import io.lodestone.client.TlsOptions;
import io.lodestone.etcdfile.member.MemberSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of a migration, and what it works with. {@link MigrationBuilder} makes and checks
 * them. Immutable.
 *
 * @param directory the directory for the migration's journal, waiting changes and snapshots
 * @param seed writes the initial data of a destination that is not running yet; empty if the
 *     destination is running and empty, and gets the source's state through its API
 * @param proxies the proxies that hold the clients' writes at a cutover, and are then switched
 * @param peerTls the files for peer URLs with https; if empty, those for the destination's clients
 * @param newMembers for {@link MigrationMethod#BY_MEMBERS}, in the order of the destination's
 *     endpoints
 * @param hosts take the place of a start command
 * @param retirement stops the source, after the command that does so
 * @param machines are set up and retired by the migration
 * @param consent the harms that the migration may cause
 * @param commandDirectory where the user's commands run; if empty, in this process's directory
 */
public record MigrationOptions(
    ClientOptions source,
    ClientOptions destination,
    MigrationSettings settings,
    Path directory,
    Optional<DestinationSeed> seed,
    Optional<ProxyFleet> proxies,
    Optional<TlsOptions> peerTls,
    List<MemberSpec> newMembers,
    Optional<MemberHosts> hosts,
    Optional<SourceRetirement> retirement,
    Optional<Machines> machines,
    Consent consent,
    Optional<Path> commandDirectory) {

  public MigrationOptions {
    settings = settings.copy();
    newMembers = List.copyOf(newMembers);
  }

  /** Whether the destination runs already, and is filled through its API. */
  public boolean fillsRunningCluster() {
    return seed.isEmpty() && !settings.byMembers();
  }

  /** Whether the migration ends by retiring the source. */
  public boolean retiresSource() {
    return settings.retireCommand().isPresent()
        || retirement.isPresent()
        || (machines.isPresent() && !settings.byMembers());
  }

  /**
   * Shell commands. They may be run again after a crash, and must allow for that.
   *
   * @param start starts the destination on the directories that were written; without this command,
   *     somebody else has to start it
   * @param stop stops the destination, if its data have to be written again
   * @param fence stops the writers, for {@link FenceKind#HOOK}
   * @param unfence allows writes again
   * @param cutover sends the clients to the destination
   * @param rollback sends them back
   */
  public record Hooks(
      Optional<String> start,
      Optional<String> stop,
      Optional<String> fence,
      Optional<String> unfence,
      Optional<String> cutover,
      Optional<String> rollback) {
    public static final Hooks NONE =
        new Hooks(
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
  }
}
