package io.lodestone.operator.replica;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.api.Harm;
import io.lodestone.client.ClientOptions;
import io.lodestone.operator.access.AccessSettings;
import io.lodestone.operator.access.PodAdmission;
import io.lodestone.operator.access.References;
import io.lodestone.operator.access.SecretEntry;
import io.lodestone.operator.control.BackgroundCalls;
import io.lodestone.operator.control.OperatorContext;
import io.lodestone.operator.control.OwnedObjects;
import io.lodestone.operator.control.ResourceReconciler;
import io.lodestone.operator.crd.Assessment;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdReplicaSpec;
import io.lodestone.operator.crd.EtcdReplicaStatus;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.operator.crd.ReplicaResource;
import io.lodestone.operator.crd.RepositorySpec;
import io.lodestone.settings.InvalidConfigException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs a StatefulSet of replicas with a Service in front for each {@code EtcdReplica}, and shows
 * their lag. Pauses and promotes them as the spec says.
 */
public final class ReplicaReconciler extends ResourceReconciler<ReplicaResource> {
  /** The annotation with the hash of the pod template that has passed its dry run. */
  private static final String ADMITTED_TEMPLATE = LodestoneResource.GROUP + "/admitted-template";

  /** The condition that is false while the pods keep an earlier template. */
  private static final String PODS_CURRENT = "PodsAreCurrent";

  private final BackgroundCalls<ReplicaLag> lags = backgroundCalls("Unreachable");
  private final BackgroundCalls<ReplicaSteering.Result> steerings = backgroundCalls("Refused");

  public ReplicaReconciler(OperatorContext operator) {
    super(operator);
  }

  @Override
  protected Duration step(ReplicaResource resource) throws IOException {
    if (resource.isMarkedForDeletion()) {
      return ENDED;
    }
    References references = operator.references(resource);
    ClusterResource cluster =
        references.require(ClusterResource.class, resource.getSpec().cluster());
    if (resource.getStatus().promoted && resource.getSpec().replicas() > 1) {
      throw new InvalidConfigException(
          "a promoted copy is a store, and cannot be scaled here",
          "set replicas to 1, and move its data with an EtcdMigration");
    }
    OwnedObjects owned = new OwnedObjects(operator.client(), resource);
    ReplicaObjects objects = new ReplicaObjects(resource, owned);
    Optional<AccessSettings> members = members(resource, cluster, references);
    Optional<ClientOptions> source =
        members.map(access -> access.toCluster(references.secrets().root()));
    if (source
        .filter(one -> one.endpoints().get(0).tls() != resource.getSpec().tlsSecret().isPresent())
        .isPresent()) {
      throw new InvalidConfigException(
          "copies are served with TLS exactly if their cluster is",
          "give tlsSecret for a cluster with TLS, and for no other");
    }
    if (resource.getSpec().tlsSecret().isPresent()
        && cluster.getSpec().statefulSet().isPresent()
        && cluster.getSpec().tls().isEmpty()) {
      throw new InvalidConfigException(
          "copies outlive the StatefulSet, so they cannot take their TLS settings from its pods",
          "set the EtcdCluster's tls, or remove tlsSecret");
    }
    AccessSettings ofCopies = references.cluster(cluster, List.of(objects.url(objects.host())));

    owned.create(objects.clientService());
    owned.create(objects.headlessService());
    StatefulSet set = deploy(objects, references, members, ofCopies);
    resource.getStatus().endpoint = Optional.of(objects.url(objects.host()));
    List<ClientOptions> copies = copies(objects, ofCopies.toCluster(references.secrets().root()));
    boolean follows = resource.getSpec().standby().isEmpty() && !resource.getStatus().promoted;
    Duration next =
        showLag(
            objects,
            source.filter(any -> follows),
            copies,
            Optional.ofNullable(set.getStatus().getReadyReplicas()).orElse(0));
    return steer(resource, source, copies) ? next : SOON;
  }

  /** Empty if the cluster has no members any more, and the copies can do without. */
  private static Optional<AccessSettings> members(
      ReplicaResource resource, ClusterResource cluster, References references) throws IOException {
    try {
      return Optional.of(references.cluster(cluster));
    } catch (ConditionException e) {
      if (resource.getSpec().standby().isEmpty()
          && resource.getSpec().promote().isEmpty()
          && !resource.getStatus().promoted) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Leaves the pods of a replica as they are once its cluster is gone, since their flags name its
   * members.
   */
  private StatefulSet deploy(
      ReplicaObjects objects,
      References references,
      Optional<AccessSettings> members,
      AccessSettings ofCopies)
      throws IOException {
    ReplicaResource resource = objects.resource();
    Optional<RepositorySpec> repository =
        resource.getSpec().standby().map(EtcdReplicaSpec.StandbySpec::repository);
    if (repository.isEmpty() && members.isEmpty()) {
      StatefulSet running = references.require(StatefulSet.class, objects.name());
      return objects.owned().apply(objects.keepingPodsOf(running));
    }
    AccessSettings access =
        repository.isPresent() ? references.repository(repository.get()) : members.orElseThrow();
    AccessSettings flags = repository.isPresent() ? withoutKeys(access) : access;
    List<SecretEntry> keys =
        List.copyOf(Maps.difference(access.files(), flags.files()).entriesOnlyOnLeft().values());
    String loginVersion =
        repository
            .map(RepositorySpec::credentialsSecret)
            .orElseGet(
                () ->
                    Optional.ofNullable(flags.files().get(AccessSettings.PASSWORD))
                        .map(SecretEntry::secret))
            .map(name -> references.require(Secret.class, name).getMetadata().getResourceVersion())
            .orElse("none");
    return applyIfAdmitted(
        objects,
        objects.statefulSet(
            operator.pods(),
            withServerTls(flags, ofCopies, resource, references),
            keys,
            loginVersion));
  }

  /** A new template restarts the copies, so they keep the old one while the new one is refused. */
  private StatefulSet applyIfAdmitted(ReplicaObjects objects, StatefulSet wanted) {
    OwnedObjects owned = objects.owned();
    Optional<StatefulSet> running = owned.find(StatefulSet.class, objects.name());
    String template =
        operator.client().getKubernetesSerialization().asJson(wanted.getSpec().getTemplate());
    String hash = Hashing.sha256().hashUnencodedChars(template).toString();
    wanted.getMetadata().getAnnotations().put(ADMITTED_TEMPLATE, hash);
    try {
      if (running
          .filter(set -> hash.equals(set.getMetadata().getAnnotations().get(ADMITTED_TEMPLATE)))
          .isEmpty()) {
        owned.requireAdmitted(wanted);
      }
    } catch (ConditionException e) {
      StatefulSet kept = objects.keepingPodsOf(running.orElseThrow(() -> e));
      objects.resource().setCondition(PODS_CURRENT, Assessment.failure(PodAdmission.REFUSED, e));
      return owned.apply(kept);
    }
    objects.resource().removeCondition(PODS_CURRENT);
    return owned.apply(wanted);
  }

  /** A pod gets the keys of an object store as variables. */
  private static AccessSettings withoutKeys(AccessSettings repository) {
    return new AccessSettings(
        repository.values(),
        Maps.filterKeys(repository.files(), name -> !name.endsWith("-key-file")));
  }

  /** Returns whether the copies are as the spec asks. */
  private boolean steer(
      ReplicaResource resource, Optional<ClientOptions> source, List<ClientOptions> copies) {
    EtcdReplicaStatus status = resource.getStatus();
    Optional<String> point =
        resource.getSpec().standby().flatMap(EtcdReplicaSpec.StandbySpec::rollForwardTo);
    status.rolledForward =
        status.rolledForward.filter(done -> point.equals(Optional.of(done.to())));
    if (status.promoted || !ReplicaSteering.isAsked(resource.getSpec())) {
      return true;
    }
    ReplicaSteering steering =
        new ReplicaSteering(
            resource.getSpec(),
            source,
            status.rolledForward.map(EtcdReplicaStatus.RolledForward::revision));
    var reply =
        steerings.latest(
            resource, List.of(steering, copies), result -> STEADY, () -> steering.applyTo(copies));
    reply.failure().ifPresent(resource::setReady);
    reply
        .value()
        .ifPresent(
            result -> {
              status.promoted = result.promoted();
              status.promotedAtRevision = result.revision().filter(any -> result.promoted());
              status.rolledForward =
                  point.flatMap(
                      to ->
                          result
                              .revision()
                              .map(revision -> new EtcdReplicaStatus.RolledForward(to, revision)));
            });
    return reply.value().filter(result -> !result.promoted()).isPresent();
  }

  /** Copies admit the same clients as their cluster, since they hold the same data. */
  private static AccessSettings withServerTls(
      AccessSettings source,
      AccessSettings cluster,
      ReplicaResource resource,
      References references)
      throws IOException {
    if (resource.getSpec().tlsSecret().isEmpty()) {
      return source;
    }
    Secret secret = references.require(Secret.class, resource.getSpec().tlsSecret().get());
    Map<String, String> values = new HashMap<>(source.values());
    Map<String, SecretEntry> files = new HashMap<>(source.files());
    files.put("cert-file", references.secrets().require(secret, "tls.crt"));
    files.put("key-file", references.secrets().require(secret, "tls.key"));
    if (cluster.files().containsKey("cert")) {
      values.put("client-cert-auth", "true");
      files.put(
          "trusted-ca-file",
          cluster.files().containsKey(AccessSettings.AUTHORITY)
              ? cluster.files().get(AccessSettings.AUTHORITY)
              : references.secrets().require(secret, "ca.crt"));
    } else {
      // A standby cannot see in the backup that this cluster demands no certificate either.
      values.put("accept", Harm.Kind.LOST_AUTHENTICATION.label());
    }
    return new AccessSettings(values, files);
  }

  private static List<ClientOptions> copies(ReplicaObjects objects, ClientOptions any) {
    return objects.podEndpoints().stream()
        .map(
            pod ->
                any.withEndpoints(List.of(pod))
                    .withTls(pod.tls() ? any.tls().withServerName(objects.host()) : any.tls()))
        .toList();
  }

  private Duration showLag(
      ReplicaObjects objects,
      Optional<ClientOptions> source,
      List<ClientOptions> copies,
      int readyPods) {
    ReplicaResource resource = objects.resource();
    var reply =
        lags.latest(
            resource,
            List.of(source, copies),
            lag -> lag.failure().isEmpty() ? STEADY : SOON,
            () -> ReplicaLag.read(source, copies));
    reply.value().ifPresent(lag -> lag.showIn(resource.getStatus()));
    Optional<Assessment> failure = reply.value().flatMap(ReplicaLag::failure).or(reply::failure);
    if (readyPods < copies.size()) {
      resource.setReady(
          objects
              .owned()
              .podProblem()
              .map(text -> Assessment.no("PodNotRunning", text))
              .or(() -> failure)
              .orElseGet(
                  () ->
                      Assessment.no(
                          "Starting",
                          readyPods
                              + " of "
                              + copies.size()
                              + " pods are ready; their logs say more")));
      return SOON;
    }
    failure
        .or(
            () ->
                reply
                    .value()
                    .map(
                        lag ->
                            resource.getStatus().promoted
                                ? Assessment.yes(
                                    "Promoted", "the copy is a store, and takes writes")
                                : Assessment.yes("Serving", "all copies serve")))
        .ifPresent(resource::setReady);
    return failure.isEmpty() ? STEADY : SOON;
  }
}
