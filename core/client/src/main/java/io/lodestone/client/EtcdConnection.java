package io.lodestone.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lodestone.api.ClusterId;
import io.lodestone.api.ErrorCode;
import io.lodestone.api.KeyRange;
import io.lodestone.api.LeaseId;
import io.lodestone.api.LodestoneException;
import io.lodestone.api.StoreException;
import io.lodestone.api.Target;
import io.lodestone.api.etcdserverpb.AlarmMember;
import io.lodestone.api.etcdserverpb.AlarmRequest;
import io.lodestone.api.etcdserverpb.AlarmResponse;
import io.lodestone.api.etcdserverpb.AlarmType;
import io.lodestone.api.etcdserverpb.AuthGrpc;
import io.lodestone.api.etcdserverpb.AuthStatusRequest;
import io.lodestone.api.etcdserverpb.AuthStatusResponse;
import io.lodestone.api.etcdserverpb.AuthenticateRequest;
import io.lodestone.api.etcdserverpb.AuthenticateResponse;
import io.lodestone.api.etcdserverpb.ClusterGrpc;
import io.lodestone.api.etcdserverpb.CompactionRequest;
import io.lodestone.api.etcdserverpb.DefragmentRequest;
import io.lodestone.api.etcdserverpb.DefragmentResponse;
import io.lodestone.api.etcdserverpb.HashKVRequest;
import io.lodestone.api.etcdserverpb.HashKVResponse;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.LeaseGrpc;
import io.lodestone.api.etcdserverpb.LeaseLeasesRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.lodestone.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.lodestone.api.etcdserverpb.MaintenanceGrpc;
import io.lodestone.api.etcdserverpb.Member;
import io.lodestone.api.etcdserverpb.MemberListRequest;
import io.lodestone.api.etcdserverpb.MemberListResponse;
import io.lodestone.api.etcdserverpb.RangeRequest;
import io.lodestone.api.etcdserverpb.RangeResponse;
import io.lodestone.api.etcdserverpb.ResponseHeader;
import io.lodestone.api.etcdserverpb.StatusRequest;
import io.lodestone.api.etcdserverpb.StatusResponse;
import io.lodestone.client.transport.MemberChannel;
import io.lodestone.concurrent.Backoff;
import io.lodestone.revisions.StreamItem.AuthState;
import io.lodestone.revisions.files.BulkWork;
import io.lodestone.revisions.files.EtcdLatency;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends requests to one cluster, through any of its members.
 *
 * <p>{@link #read} asks the member that answered last, and the other members if that one fails.
 * {@link #write} asks another member only if the request was certainly not executed. {@link #ask}
 * asks at one given endpoint only. All three log in as needed, and check that the answer comes from
 * this cluster. They throw a {@link StoreException} if the server refuses the request, and an
 * {@link UnavailableException} if no member could be asked. Connects on first use. Thread-safe.
 *
 * <p>An endpoint may lead to another member with each connection. Whoever means one member names it
 * by {@link #expectMember} or {@link #pinned}.
 */
public final class EtcdConnection implements AutoCloseable {
  private static final int ROUNDS = 4;
  private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
  private static final Duration LONGEST_PAUSE = Duration.ofMillis(1600);
  private static final int PAUSE_FACTOR = 4;
  private static final long CONNECT_POLL_MILLIS = 4;
  private static final int POLLS_PER_ATTEMPT = 64;
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(300);

  /**
   * Factor of the timeout for hashing or scanning the keyspace, which takes longer than a usual
   * request.
   */
  private static final int SLOW_CALL_FACTOR = 24;

  /**
   * Factor of the timeout for a defragmentation: a member responds once it has rewritten its
   * database.
   */
  private static final int DEFRAGMENT_FACTOR = 120;

  /** A key that nobody uses, for requests that need nothing but a revision. */
  static final ByteString UNUSED_KEY = ByteString.copyFrom(new byte[] {0});

  private final ClientOptions options;
  private final Function<Endpoint, ClientOptions> ofMember;
  private final ClusterIdentity identity;

  /**
   * The connection that this one was made from. It gets the tokens, if this one reaches a learner.
   */
  private final Optional<EtcdConnection> parent;

  private final Map<Endpoint, PinnedChannel> pins = new ConcurrentHashMap<>();
  private final Map<Endpoint, MemberChannel> channels = new LinkedHashMap<>();
  private final Map<Endpoint, Channel> loggedIn = new LinkedHashMap<>();
  private final ConnectionLogin tokens = new ConnectionLogin(this::login, this::loginAt);
  private final EtcdLatency.Gauge latency = BulkWork.newLatencyGauge();
  private final AuthStatusSupport authStatus = new AuthStatusSupport();
  private final AtomicInteger preferred = new AtomicInteger();
  private volatile Optional<LodestoneException> lastFailure = Optional.empty();

  private EtcdConnection(
      ClientOptions options,
      Function<Endpoint, ClientOptions> ofMember,
      ClusterIdentity identity,
      Optional<EtcdConnection> parent) {
    this.identity = identity;
    this.parent = parent;
    this.ofMember = ofMember;
    this.options = options;
  }

  /** Reads the TLS files; fails if they are unusable. Does not connect yet. */
  public static EtcdConnection open(ClientOptions options) {
    return open(options, endpoint -> options, new ClusterIdentity(), Optional.empty());
  }

  /** The same for one cluster whose {@code further} members need other TLS files. */
  public static EtcdConnection open(ClientOptions options, ClientOptions further) {
    List<Endpoint> all =
        Stream.concat(options.endpoints().stream(), further.endpoints().stream()).toList();
    return open(
        options.withEndpoints(all),
        endpoint -> further.endpoints().contains(endpoint) ? further : options,
        new ClusterIdentity(),
        Optional.empty());
  }

  /** Opens a connection for the writes of a plan. Fails as {@link #require} does. */
  public static EtcdConnection openTo(Target.Cluster target, ClientOptions options) {
    EtcdConnection connection = open(options);
    try {
      connection.require(target);
      return connection;
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private static EtcdConnection open(
      ClientOptions options,
      Function<Endpoint, ClientOptions> ofMember,
      ClusterIdentity identity,
      Optional<EtcdConnection> parent) {
    EtcdConnection connection = new EtcdConnection(options, ofMember, identity, parent);
    for (Endpoint endpoint : options.endpoints()) {
      MemberChannel channel = Channels.open(endpoint, ofMember.apply(endpoint));
      connection.channels.put(endpoint, channel);
      connection.loggedIn.put(
          endpoint,
          options.credentials().isPresent()
              ? ClientInterceptors.intercept(channel, connection.tokens.at(endpoint))
              : channel);
    }
    return connection;
  }

  /**
   * Another connection, made in the same way, to this endpoint alone. It expects the same member
   * there as this one, and else reaches whichever answers.
   */
  public EtcdConnection alone(Endpoint member) {
    PinnedChannel pinned = pins.get(member);
    return pinned != null
        ? pinned(member, pinned.expected())
        : open(
            ofMember.apply(member).withEndpoints(List.of(member)),
            ofMember,
            new ClusterIdentity(),
            Optional.of(this));
  }

  /** Another connection to this cluster, at an address that may be unreachable from here. */
  public EtcdConnection at(Endpoint address, Duration timeout) {
    ClusterId expected = clusterId();
    EtcdConnection other =
        open(options.withTimeouts(timeout, timeout).withEndpoints(List.of(address)));
    other.expectCluster(expected);
    return other;
  }

  /**
   * Another connection to this cluster, which reaches only this member: see {@link #expectMember}.
   */
  public EtcdConnection pinned(Endpoint endpoint, long memberId) {
    return pinned(endpoint, ExpectedMember.only(memberId));
  }

  private EtcdConnection pinned(Endpoint endpoint, ExpectedMember expected) {
    EtcdConnection member =
        open(
            ofMember.apply(endpoint).withEndpoints(List.of(endpoint)),
            ofMember,
            identity,
            Optional.of(this));
    member.pins.put(endpoint, member.pin(endpoint, expected));
    return member;
  }

  /**
   * Sends calls and streams at this endpoint only to this member from now on, also after a
   * reconnect. If new connections keep leading to others, the member counts as unavailable.
   */
  public void expectMember(Endpoint endpoint, long memberId) {
    pins.put(endpoint, pin(endpoint, ExpectedMember.only(memberId)));
  }

  /** Like {@link #expectMember} at every endpoint, for any member except these. */
  public void avoidMembers(Set<Long> memberIds) {
    endpoints().forEach(one -> pins.put(one, pin(one, ExpectedMember.anyExcept(memberIds))));
  }

  /**
   * Expects at each endpoint the member that answers there now. Fails unless all answer, and no two
   * lead to the same member.
   */
  public void expectDistinctMembers() {
    Map<Long, Endpoint> seen = new LinkedHashMap<>();
    for (Endpoint endpoint : endpoints()) {
      long id = status(endpoint).getHeader().getMemberId();
      Endpoint other = seen.put(id, endpoint);
      if (other != null) {
        throw new LodestoneException(
            other + " and " + endpoint + " both lead to member " + Long.toHexString(id),
            ClusterSurvey.USE_OWN_ENDPOINTS);
      }
    }
    seen.forEach((id, endpoint) -> expectMember(endpoint, id));
  }

  private PinnedChannel pin(Endpoint endpoint, ExpectedMember expected) {
    return new PinnedChannel(
        endpoint,
        expected,
        identity,
        loggedIn.get(endpoint),
        channels.get(endpoint)::reconnect,
        options.callTimeout());
  }

  /** Why the last request has not reached the cluster; empty if it has. */
  public Optional<LodestoneException> lastFailure() {
    return lastFailure;
  }

  /** Whether the cluster has answered this connection's last login with a JWT. */
  public boolean hasJwt() {
    return tokens.hasJwt();
  }

  /** How this connection was made. */
  public ClientOptions options() {
    return options;
  }

  public List<Endpoint> endpoints() {
    return options.endpoints();
  }

  /** Reads the members' metrics, with the TLS settings of this connection. */
  public MetricsScraper metrics() {
    return new MetricsScraper(options);
  }

  /** A channel to one member, with our login on every call, for generated stubs. */
  public Channel channel(Endpoint endpoint) {
    channels.get(endpoint).revive();
    Channel pinned = pins.get(endpoint);
    return pinned != null ? pinned : loggedIn.get(endpoint);
  }

  /** A channel that reaches only this member, while other calls at the endpoint may reach any. */
  Channel channel(Endpoint endpoint, long memberId) {
    channels.get(endpoint).revive();
    return pin(endpoint, ExpectedMember.only(memberId));
  }

  /**
   * Connects to all of {@code members} at once, and returns the first one that is connected. Later
   * reads and writes go to it first. Members that refuse the connection are tried again.
   *
   * @throws UnavailableException if none is connected in time; it says why the first one is not
   */
  public Endpoint awaitConnected(List<Endpoint> members, Duration patience)
      throws InterruptedException {
    long start = System.nanoTime();
    for (long poll = 0; System.nanoTime() - start < patience.toNanos(); poll++) {
      for (Endpoint member : members) {
        if (poll % POLLS_PER_ATTEMPT == 0) {
          channels.get(member).revive();
        }
        if (channels.get(member).connect()) {
          preferred.set(endpoints().indexOf(member));
          return member;
        }
      }
      TimeUnit.MILLISECONDS.sleep(CONNECT_POLL_MILLIS);
    }
    // Only a call learns why a channel is not connected.
    Endpoint first = members.get(0);
    Call<StatusRequest, StatusResponse> probe =
        new Call<>(
            MaintenanceGrpc.getStatusMethod(),
            StatusRequest.getDefaultInstance(),
            PROBE_TIMEOUT,
            Channels.MAX_ANSWER_BYTES);
    StatusResponse unused = once(first, probe, channels.get(first));
    return first;
  }

  /** Logs in now, and not at the next call. Does nothing without credentials. */
  public void logIn() {
    if (hasCredentials()) {
      tokens.renew();
    }
  }

  /**
   * Downloads a snapshot from {@code member} into the new file {@code file}, and verifies its
   * SHA-256. Leaves no file if it fails. Does not sync the file.
   */
  public void downloadSnapshot(Endpoint member, Path file)
      throws IOException, InterruptedException {
    Instant unused =
        new SnapshotDownload(this, member, SnapshotProgress.SILENT, Clock.systemUTC()).into(file);
  }

  /**
   * A channel for calls on behalf of other users, which have a login of their own. It leads to the
   * member that responded last. If that one is unreachable, as far as is known, it leads to the
   * next one that is not.
   */
  public Channel channelWithoutLogin() {
    int first = preferred.get();
    for (int i = 0; i < endpoints().size(); i++) {
      MemberChannel channel = channels.get(endpoints().get((first + i) % endpoints().size()));
      if (!channel.isUnreachable()) {
        return channel;
      }
    }
    channels.values().forEach(MemberChannel::revive);
    return channels.get(endpoints().get(first));
  }

  /** Sends a request that may be repeated, to member after member, for about two call timeouts. */
  public <Q extends Message, A extends Message> A read(MethodDescriptor<Q, A> method, Q request) {
    return anywhere(method, request, CallSafety.REPEATABLE, this::channel);
  }

  /** Like {@link #read}; empty if the response has more than {@code maxAnswerBytes}. */
  public <Q extends Message, A extends Message> Optional<A> readAtMost(
      MethodDescriptor<Q, A> method, Q request, int maxAnswerBytes) {
    Call<Q, A> call = new Call<>(method, request, options.callTimeout(), maxAnswerBytes);
    try {
      return Optional.of(anywhere(call, CallSafety.REPEATABLE, this::channel));
    } catch (LodestoneException e) {
      if (CallFailures.isTooLong(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Sends a range request, as {@link #read} does. */
  public RangeResponse range(RangeRequest request) {
    return range(request, Channels.MAX_ANSWER_BYTES);
  }

  /**
   * Sends a range request. Fails with an error for which {@link CallFailures#isTooLong} is true if
   * the response has more than {@code maxAnswerBytes}.
   */
  RangeResponse range(RangeRequest request, int maxAnswerBytes) {
    RangeResponse page =
        anywhere(
            new Call<>(KVGrpc.getRangeMethod(), request, options.callTimeout(), maxAnswerBytes),
            CallSafety.REPEATABLE,
            this::channel);
    return identity.isKine() ? Kine.withVersions(page) : page;
  }

  /**
   * Sends a request that is executed at most once. After an {@link UnavailableException} that is
   * not {@link UnavailableException#neverSent} nobody knows whether it was executed.
   */
  public <Q extends Message, A extends Message> A write(MethodDescriptor<Q, A> method, Q request) {
    return anywhere(method, request, CallSafety.AT_MOST_ONCE, this::channel);
  }

  /** Sends a request to this member only. Repeats it only as {@link AuthRetries} says. */
  public <Q extends Message, A extends Message> A ask(
      Endpoint endpoint, MethodDescriptor<Q, A> method, Q request) {
    return ask(endpoint, method, request, options.callTimeout());
  }

  /** The same for a request that may take longer than usual. */
  public <Q extends Message, A extends Message> A ask(
      Endpoint endpoint, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
    Call<Q, A> call = new Call<>(method, request, timeout, Channels.MAX_ANSWER_BYTES);
    return withAuthRetries(endpoint, call, channel(endpoint));
  }

  /**
   * The member's status. Before 3.4 a member does not report how much of its database is in use;
   * the file's size is returned instead.
   */
  public StatusResponse status(Endpoint endpoint) {
    StatusResponse told =
        ask(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    return told.getDbSizeInUse() > 0
        ? told
        : told.toBuilder().setDbSizeInUse(told.getDbSize()).build();
  }

  /** The status of the member that answers first, as {@link #read} finds it. */
  public MemberStatus anyStatus() {
    StatusResponse status =
        read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    return new MemberStatus(lastAnswered(), status);
  }

  /** Whether a member runs at this endpoint. Does not log in, since that needs a leader. */
  public boolean isRunning(Endpoint endpoint) {
    MemberChannel channel = channels.get(endpoint);
    channel.revive();
    try {
      StatusResponse unused =
          sendOnce(
              endpoint,
              MaintenanceGrpc.getStatusMethod(),
              StatusRequest.getDefaultInstance(),
              channel);
      return true;
    } catch (StoreException refusal) {
      return true; // Newer releases tell their status only to a user.
    } catch (UnavailableException e) {
      return false;
    }
  }

  /** The id of the member that {@code endpoint} takes for the leader; 0 if it knows of none. */
  public long leaderKnownTo(Endpoint endpoint) {
    return status(endpoint).getLeader();
  }

  /**
   * The member's hash of the keyspace at {@code revision}, 0 for the current one. The member reads
   * its complete database for that. A member of etcd answers neither writes nor linearizable reads
   * meanwhile. Needs the root role if authentication is on.
   */
  public HashKVResponse hashKv(Endpoint endpoint, long revision) {
    return ask(
        endpoint,
        MaintenanceGrpc.getHashKVMethod(),
        HashKVRequest.newBuilder().setRevision(revision).build(),
        options.callTimeout().multipliedBy(SLOW_CALL_FACTOR));
  }

  /** Whether any key exists on the member at {@code revision}. */
  public boolean holdsKeys(Endpoint endpoint, long revision) {
    RangeRequest first =
        RangeRequest.newBuilder()
            .setKey(KeyRange.all().start())
            .setRangeEnd(KeyRange.all().end())
            .setRevision(revision)
            .setKeysOnly(true)
            .setLimit(1)
            .setSerializable(true)
            .build();
    return ask(endpoint, KVGrpc.getRangeMethod(), first).getKvsCount() > 0;
  }

  /** Gives the member's free pages back to its disk. The member serves no requests meanwhile. */
  public void defragment(Endpoint endpoint) {
    DefragmentResponse unused =
        ask(
            endpoint,
            MaintenanceGrpc.getDefragmentMethod(),
            DefragmentRequest.getDefaultInstance(),
            options.callTimeout().multipliedBy(DEFRAGMENT_FACTOR));
  }

  public List<Member> memberList() {
    return read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList();
  }

  /** The alarms that are raised. The request goes through Raft's log, so it needs a quorum. */
  public List<AlarmMember> alarms() {
    return read(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance())
        .getAlarmsList();
  }

  public List<AlarmMember> alarms(AlarmType type) {
    return alarms().stream().filter(alarm -> alarm.getAlarm() == type).toList();
  }

  /** Clears an alarm. Does nothing if it is not raised, so the request is repeated like a read. */
  public void disarm(long memberId, AlarmType type) {
    AlarmResponse unused =
        read(
            MaintenanceGrpc.getAlarmMethod(),
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(memberId)
                .setAlarm(type)
                .build());
  }

  /** The ids of all leases, as they are at the cluster's newest revision or later. */
  public Set<LeaseId> leases() {
    revision(); // a linearizable read: whoever answers it is asked next, and is up to date by then
    return leasesOfLastMember();
  }

  /** The leases as the member knows them that has answered last, if it still answers. */
  public Set<LeaseId> leasesOfLastMember() {
    Set<LeaseId> leases = new LinkedHashSet<>();
    read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList()
        .forEach(lease -> leases.add(new LeaseId(lease.getID())));
    return leases;
  }

  /** The TTL that {@code lease} was granted, in seconds; empty if there is no such lease. */
  public OptionalLong grantedTtlSeconds(LeaseId lease) {
    LeaseTimeToLiveResponse answer =
        read(
            LeaseGrpc.getLeaseTimeToLiveMethod(),
            LeaseTimeToLiveRequest.newBuilder().setID(lease.value()).build());
    return answer.getTTL() < 0 ? OptionalLong.empty() : OptionalLong.of(answer.getGrantedTTL());
  }

  /** Compacts at {@code revision}; waits until the rows are deleted. */
  public void compact(long revision) {
    write(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** The cluster's newest revision, by a linearizable read. */
  public long revision() {
    return timedRevision(() -> read(KVGrpc.getRangeMethod(), count(false)));
  }

  /** The same from {@code member}, which responds once it has applied that revision. */
  public long revision(Endpoint member) {
    return timedRevision(() -> ask(member, KVGrpc.getRangeMethod(), count(false)));
  }

  /**
   * Whoever follows a cluster makes such a read each second, so pacing needs no probe of its own.
   */
  private long timedRevision(Supplier<RangeResponse> linearizableRead) {
    long begun = System.nanoTime();
    RangeResponse answer = linearizableRead.get();
    latency.record(System.nanoTime() - begun);
    return answer.getHeader().getRevision();
  }

  /**
   * The revision that {@code member} has applied, which may be earlier than the cluster's newest.
   */
  public long appliedRevision(Endpoint member) {
    return ask(member, KVGrpc.getRangeMethod(), count(true)).getHeader().getRevision();
  }

  private static RangeRequest count(boolean serializable) {
    return RangeRequest.newBuilder()
        .setKey(UNUSED_KEY)
        .setCountOnly(true)
        .setSerializable(serializable)
        .build();
  }

  /** The cluster's newest revision, for a user who may read nothing but {@code readable}. */
  public long revision(KeyRange readable) {
    RangeRequest request =
        RangeRequest.newBuilder().setKey(readable.start()).setCountOnly(true).build();
    return timedRevision(() -> read(KVGrpc.getRangeMethod(), request));
  }

  /**
   * The count of all changes of users, roles and permissions; empty while a member runs 3.4, which
   * does not report it. Needs the root role if authentication is on.
   */
  public OptionalLong authRevision() {
    return authState().stream().mapToLong(AuthState::authRevision).findAny();
  }

  /** The same count, and whether authentication is on. Turning it on does not raise the count. */
  public Optional<AuthState> authState() {
    try {
      if (!supportsAuthStatus()) {
        return Optional.empty();
      }
      AuthStatusResponse status =
          read(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
      return Optional.of(new AuthState(status.getEnabled(), status.getAuthRevision()));
    } catch (LodestoneException e) {
      if (CallFailures.isUnimplemented(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Whether AuthStatus may be sent. A member of 3.4 crashes if one of 3.5 takes that request. */
  public boolean supportsAuthStatus() {
    return authStatus.isSupported(this, this::lastAnswered);
  }

  /** The endpoint that has answered the last request that could go to any member. */
  Endpoint lastAnswered() {
    return endpoints().get(preferred.get());
  }

  /** Sends a request once to this member, without a token. */
  <Q extends Message, A extends Message> A askWithoutLogin(
      Endpoint member, MethodDescriptor<Q, A> method, Q request) {
    return sendOnce(member, method, request, channels.get(member));
  }

  public ClusterId clusterId() {
    if (!identity.clusterId().known()
        && Kine.isSenderOf(
            read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()))) {
      identity.recognizeKine(Kine.clusterId(range(Kine.SYSTEM_NAMESPACE)));
    }
    return identity.clusterId();
  }

  /** Returns the cluster that answers, for a plan to name it. */
  public Target.Cluster target() {
    return new Target.Cluster(clusterId());
  }

  /** Fails unless the cluster that answers now is this one. Call it before the first write. */
  public void require(Target.Cluster target) {
    // A known id may be old. The answer to this request is checked against it.
    MemberListResponse unused =
        read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
    if (!target().equals(target)) {
      throw new LodestoneException(
          "the plan is for " + target + ", but its address now leads to " + target(),
          "check the endpoints, and run the command again");
    }
  }

  /** Whether the server is kine, which {@code KineSource} reads. Asks if that is not known yet. */
  public boolean isKine() {
    return clusterId().known() && identity.isKine();
  }

  /** The range of all keys that the server can be asked for. */
  public KeyRange keyspace() {
    return isKine() ? Kine.KEYS : KeyRange.all();
  }

  /**
   * Accepts only responses of this cluster from now on. Needed if the cluster cannot be reached
   * yet.
   */
  public void expectCluster(ClusterId clusterId) {
    identity.expect(clusterId);
  }

  /**
   * Fails if an answer that {@code member} gave on a bare channel comes from another cluster, or
   * from another member than the expected one.
   */
  public void requireOwnAnswer(Message answer, Endpoint member) {
    FieldDescriptor header = answer.getDescriptorForType().findFieldByName("header");
    if (header != null && answer.hasField(header)) {
      requireOwnHeader((ResponseHeader) answer.getField(header), member);
    }
  }

  void requireOwnHeader(ResponseHeader header, Endpoint member) {
    identity.check(header, member);
    PinnedChannel pinned = pins.get(member);
    if (pinned != null) {
      pinned.check(header);
    }
  }

  public ClusterIdentity identity() {
    return identity;
  }

  public boolean hasCredentials() {
    return options.credentials().isPresent();
  }

  public void dropLogin() {
    tokens.forget();
  }

  private enum CallSafety {
    REPEATABLE,
    AT_MOST_ONCE
  }

  private record Call<Q extends Message, A extends Message>(
      MethodDescriptor<Q, A> method, Q request, Duration timeout, int maxAnswerBytes) {
    String on(Endpoint endpoint) {
      return method.getBareMethodName() + " on " + endpoint;
    }
  }

  private <Q extends Message, A extends Message> A anywhere(
      MethodDescriptor<Q, A> method,
      Q request,
      CallSafety safety,
      Function<Endpoint, Channel> through) {
    return anywhere(
        new Call<>(method, request, options.callTimeout(), Channels.MAX_ANSWER_BYTES),
        safety,
        through);
  }

  private <Q extends Message, A extends Message> A anywhere(
      Call<Q, A> call, CallSafety safety, Function<Endpoint, Channel> through) {
    long deadline = System.nanoTime() + options.callTimeout().multipliedBy(2).toNanos();
    int first = preferred.get();
    int members = endpoints().size();
    Backoff backoff = Backoff.exponential(FIRST_PAUSE, LONGEST_PAUSE, PAUSE_FACTOR);
    for (int attempt = 0; ; attempt++) {
      int index = (first + attempt) % members;
      Endpoint endpoint = endpoints().get(index);
      channels.get(endpoint).revive();
      try {
        A answer = withAuthRetries(endpoint, call, through.apply(endpoint));
        preferred.set(index);
        return answer;
      } catch (LodestoneException e) {
        boolean exhausted = attempt + 1 >= members * ROUNDS || System.nanoTime() - deadline >= 0;
        // A learner refuses before it does anything, so each other member is asked once.
        boolean atLearner =
            e instanceof StoreException refused
                && refused.code() == ErrorCode.NOT_SUPPORTED_FOR_LEARNER
                && attempt + 1 < members;
        if (exhausted || !(atLearner || mayMoveOn(e, safety))) {
          throw e;
        }
      }
      if (index == (first + members - 1) % members) {
        pause(backoff.next().toMillis());
      }
    }
  }

  private static boolean mayMoveOn(LodestoneException failure, CallSafety safety) {
    if (failure instanceof UnavailableException unavailable) {
      return safety == CallSafety.REPEATABLE || unavailable.neverSent();
    }
    return failure instanceof StoreException refused
        && (refused.code() == ErrorCode.TOO_MANY_REQUESTS // which is said before anything is done
            || (safety == CallSafety.REPEATABLE && refused.code().isTransient()));
  }

  private <Q extends Message, A extends Message> A withAuthRetries(
      Endpoint endpoint, Call<Q, A> call, Channel channel) {
    long deadline = System.nanoTime() + call.timeout().toNanos();
    boolean withoutToken = tokens.sendsNoToken();
    for (int attempt = 1; ; attempt++) {
      try {
        return acrossReconnect(endpoint, call, channel);
      } catch (StoreException e) {
        boolean needsLogin =
            AuthRetries.needsNewToken(e.code())
                || (withoutToken && ConnectionLogin.mayLackLogin(e.code()));
        if (attempt == 1 && hasCredentials() && needsLogin) {
          continue;
        }
        boolean exhausted =
            attempt == AuthRetries.MOST_ATTEMPTS || System.nanoTime() - deadline >= 0;
        if (exhausted || !AuthRetries.isRace(e.code())) {
          throw e;
        }
      }
      pause(AuthRetries.PAUSE.toMillis());
    }
  }

  private <Q extends Message, A extends Message> A acrossReconnect(
      Endpoint endpoint, Call<Q, A> call, Channel channel) {
    try {
      return once(endpoint, call, channel);
    } catch (UnavailableException e) {
      if (!CallFailures.isReconnect(e)) {
        throw e;
      }
      return once(endpoint, call, channel);
    }
  }

  private <Q extends Message, A extends Message> A once(
      Endpoint endpoint, Call<Q, A> call, Channel channel) {
    CallOptions callOptions =
        CallOptions.DEFAULT
            .withDeadlineAfter(call.timeout().toMillis(), TimeUnit.MILLISECONDS)
            .withMaxInboundMessageSize(call.maxAnswerBytes());
    try {
      A answer = ClientCalls.blockingUnaryCall(channel, call.method(), callOptions, call.request());
      // Any member may answer a login, which has to come before the member can be identified.
      if (answer instanceof AuthenticateResponse login) {
        identity.check(login.getHeader(), endpoint);
      } else {
        requireOwnAnswer(answer, endpoint);
      }
      lastFailure = Optional.empty();
      return answer;
    } catch (StatusRuntimeException e) {
      LodestoneException failure = CallFailures.of(call.on(endpoint), e.getStatus(), e);
      lastFailure = Optional.of(failure).filter(UnavailableException::isAbsence);
      throw failure;
    }
  }

  /** Logs in, through the channels without a login. Two threads may do so at once. */
  private String login() {
    return authenticate(
        request ->
            anywhere(
                AuthGrpc.getAuthenticateMethod(), request, CallSafety.REPEATABLE, channels::get),
        refusal -> acceptedBy(endpoints().get(0), parent.orElseThrow(() -> refusal).login()));
  }

  /** Logs in at this member, or at a voter if it is a learner. */
  private String loginAt(Endpoint member) {
    return authenticate(
        request ->
            sendOnce(member, AuthGrpc.getAuthenticateMethod(), request, channels.get(member)),
        refusal -> acceptedBy(member, login()));
  }

  /**
   * @param ifLearner gets the token elsewhere, since a learner refuses logins
   */
  private String authenticate(
      Function<AuthenticateRequest, AuthenticateResponse> send,
      Function<StoreException, String> ifLearner) {
    Credentials credentials = options.credentials().orElseThrow();
    AuthenticateRequest request =
        AuthenticateRequest.newBuilder()
            .setName(credentials.user())
            .setPassword(credentials.password())
            .build();
    try {
      return send.apply(request).getToken();
    } catch (StoreException e) {
      if (e.code() == ErrorCode.AUTH_NOT_ENABLED) {
        return "";
      }
      if (e.code() == ErrorCode.AUTHENTICATION_FAILED) {
        throw credentials.explain(e);
      }
      if (e.code() == ErrorCode.NOT_SUPPORTED_FOR_LEARNER) {
        return ifLearner.apply(e);
      }
      throw e;
    }
  }

  /** Returns a voter's fresh token under the name that this learner knows it by. */
  private String acceptedBy(Endpoint learner, String token) {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(UNUSED_KEY)
            .setSerializable(true)
            .setCountOnly(true)
            .build();
    Channel channel =
        ClientInterceptors.intercept(channels.get(learner), ConnectionLogin.sending(token));
    try {
      RangeResponse unused = sendOnce(learner, KVGrpc.getRangeMethod(), read, channel);
      return token;
    } catch (StoreException e) {
      // Any other refusal, such as a missing permission, is for the caller's own request to meet.
      return e.code() == ErrorCode.INVALID_AUTH_TOKEN
          ? ConnectionLogin.asNamedSince354(token)
          : token;
    }
  }

  private <Q extends Message, A extends Message> A sendOnce(
      Endpoint member, MethodDescriptor<Q, A> method, Q request, Channel channel) {
    return acrossReconnect(
        member,
        new Call<>(method, request, options.callTimeout(), Channels.MAX_ANSWER_BYTES),
        channel);
  }

  private static void pause(long millis) {
    try {
      TimeUnit.MILLISECONDS.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LodestoneException(
          "the request to the cluster was interrupted",
          "the program is stopping; start it again",
          e);
    }
  }

  @Override
  public void close() {
    channels.values().forEach(MemberChannel::close);
  }
}
