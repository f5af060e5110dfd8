package io.lodestone.relocation.host;

import io.lodestone.migrate.PreflightCheck;
import io.lodestone.restore.machine.Hardening;
import io.lodestone.restore.machine.MemberInstaller;
import io.lodestone.restore.machine.certificates.Issuer;
import io.lodestone.restore.machine.ssh.RemoteCalls;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An old or new machine of a migration. Arguments and results travel as JSON. Each change may be
 * repeated, also after it was interrupted. {@code members} are the client URLs of all old and new
 * members, by which an agent's settings for this cluster are recognized.
 */
public interface Host extends Closeable {
  RemoteCalls<Host> PROTOCOL = new RemoteCalls<>(Host.class);

  /** Lists the connections from or to these ports. */
  List<TcpConnection> connections(List<Integer> ports) throws IOException, InterruptedException;

  /**
   * Lists the clients' connections to an old member that has a network namespace of its own. Those
   * that the machine forwards are in no table of the machine.
   */
  List<TcpConnection> containerConnections(ClusterRef cluster)
      throws IOException, InterruptedException;

  /** See {@link Addresses#own}. */
  List<String> addresses() throws IOException, InterruptedException;

  /** Fails unless this process may change the machine's settings, and their disk has room. */
  void requireChangeable() throws IOException, InterruptedException;

  // An old machine.

  OldMachine oldMachine(ClusterRef cluster) throws IOException, InterruptedException;

  /** Reads the old member's files, which show v2 keys even while that API is off. */
  PreflightCheck checkV2Data(ClusterRef cluster) throws IOException, InterruptedException;

  /** Whether this machine has the key of the CA that has signed a certificate in PEM. */
  boolean canIssueLike(ClusterRef cluster, String certificate)
      throws IOException, InterruptedException;

  /** The CA's key never leaves its machine. */
  Issuer.Identity issue(ClusterRef cluster, Issuer.Request request)
      throws IOException, InterruptedException;

  /** Returns the flags by which the API server reaches etcd. */
  Map<String, String> apiServerFlags() throws IOException, InterruptedException;

  void awaitApiServer(Duration timeout) throws IOException, InterruptedException;

  void moveApiServer(List<String> endpoints) throws IOException, InterruptedException;

  /** The same, but only one of the endpoints must answer. */
  void moveApiServerByForce(List<String> endpoints) throws IOException, InterruptedException;

  void restoreApiServer(Map<String, String> flags) throws IOException, InterruptedException;

  /** Returns the section {@code etcd} of kubeadm's configuration. */
  String kubeadmEtcd() throws IOException, InterruptedException;

  void setKubeadmEtcd(String section) throws IOException, InterruptedException;

  /** Returns what the user must know about {@link #retire}, and fails where that would refuse. */
  List<PreflightCheck> checkRetirement(ClusterRef cluster) throws IOException, InterruptedException;

  void retire(ClusterRef cluster, List<String> newPeerUrls)
      throws IOException, InterruptedException;

  /** Retires only the member, and refuses if it has one of these peer URLs. */
  void retireMember(Optional<String> installation, List<String> newPeerUrls)
      throws IOException, InterruptedException;

  // A new machine.

  /** Returns the address from which this machine connects to a URL. Fails if it cannot. */
  String addressTowards(String url) throws IOException, InterruptedException;

  NewMember.Facts newMachine() throws IOException, InterruptedException;

  /** Fails unless a member of this name can be set up without harm to what the machine has. */
  void requireVacant(String name) throws IOException, InterruptedException;

  /** Fails unless the disk has room for a member of this name with such a database. */
  void requireRoomForMember(String name, long databaseBytes)
      throws IOException, InterruptedException;

  SettingsUpgrade.Result upgrade(Map<String, String> settings)
      throws IOException, InterruptedException;

  /** Returns the part of an old member's hardening that a new one gets here. */
  Hardening applicable(Hardening old) throws IOException, InterruptedException;

  void installMember(
      String name, Map<String, String> variables, Map<String, String> files, Hardening old)
      throws IOException, InterruptedException;

  void startMember() throws IOException, InterruptedException;

  void setInitialCluster(String members) throws IOException, InterruptedException;

  void removeMember(String name, MemberInstaller.State before)
      throws IOException, InterruptedException;

  // The data of a new cluster's member. These calls must share one connection.

  /**
   * Checks the machine, and returns whether it needs the data. If so, it is ready for them.
   *
   * @param identity identifies the data, and begins with the member's peer URL
   */
  boolean offerData(String identity) throws IOException, InterruptedException;

  /** Appends to a file, whose path is relative to the {@code member} directory. */
  @RemoteCalls.Pipelined
  void appendData(String path, byte[] bytes) throws IOException, InterruptedException;

  /** Makes the received files durable, and puts them in place at once. */
  void publishData(String identity) throws IOException, InterruptedException;

  void startOnData() throws IOException, InterruptedException;

  // Automatic repair; see RepairMove.

  String backupForRepair(ClusterRef cluster) throws IOException, InterruptedException;

  void enableRepair(ClusterRef cluster, String backup) throws IOException, InterruptedException;

  void pauseRepair(ClusterRef cluster) throws IOException, InterruptedException;

  void disableRepair(ClusterRef cluster) throws IOException, InterruptedException;

  // The backup agent; see AgentMove.

  boolean hasAgent(List<String> members) throws IOException, InterruptedException;

  List<String> otherClustersOfAgent(List<String> members) throws IOException, InterruptedException;

  String exportAgent(List<String> members) throws IOException, InterruptedException;

  void requireRoomForAgent(String bundle) throws IOException, InterruptedException;

  Map<String, String> leftOutOfAgent(String bundle) throws IOException, InterruptedException;

  void installAgent(String bundle, List<String> endpoints) throws IOException, InterruptedException;

  void uninstallAgent() throws IOException, InterruptedException;

  String agentSource(List<String> members) throws IOException, InterruptedException;

  void moveAgent(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException;

  void restoreAgent(List<String> members, String source) throws IOException, InterruptedException;

  List<String> entriesToFollow(List<String> members) throws IOException, InterruptedException;

  void followMove(List<String> members, List<String> endpoints)
      throws IOException, InterruptedException;

  void recordMove(List<String> members) throws IOException, InterruptedException;

  void stopFollowing(List<String> members, List<String> entries)
      throws IOException, InterruptedException;

  void awaitBackup(List<String> members, Duration timeout) throws IOException, InterruptedException;
}
