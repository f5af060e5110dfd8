package io.lodestone.restore.recover;

import com.google.common.collect.Maps;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.ClientRemedy;
import io.lodestone.etcdfile.member.BackendQuota;
import io.lodestone.kubernetes.codec.ValueSample;
import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.HostMap;
import io.lodestone.restore.machine.kubeadm.EncryptionCheck;
import io.lodestone.restore.member.MachineSurvey;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.plan.RecoveryListener;
import io.lodestone.restore.plan.RecoveryPlan;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.restore.recover.RecoveryHosts.Host;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Has each machine find its member, with the files that were kept of it. A machine carries out what
 * its last survey has reported. Confined to one thread.
 *
 * @param undoes the recovery that is taken back. Its machines get no kept files
 */
record Surveyor(
    RecoveryHosts hosts,
    HostOptions options,
    RecoverySource source,
    Optional<RecoveryPlan> undoes,
    RecoveryListener listener) {
  /** Returns one for the undo of a recovery, whose data come from {@code old}. */
  Surveyor forUndo(RecoveryPlan undone, RecoverySource old) {
    return new Surveyor(hosts, options, old, Optional.of(undone), listener);
  }

  HostMap map() {
    return undoes.isPresent() ? HostMap.NONE : options.setup().map();
  }

  /** Finds the members only to ask them, with the files of that time. */
  Map<Host, MachineSurvey> find(Instant at) throws IOException, InterruptedException {
    List<String> urls = clusterUrls(Optional.empty(), undoes);
    return withMembers(survey(host -> setup(host, at, Optional.empty(), Optional.empty(), urls)));
  }

  /**
   * Finds out what a recovery to a point will do on each machine. Fails if a member would not
   * start, or an API server could not decrypt that point.
   */
  Map<Host, MachineSurvey> plan(RecoveryPlan.Point point, Optional<RecoveryPlan> resumes)
      throws IOException, InterruptedException {
    Map<Host, MachineSurvey> surveys = plan(point, resumes, Optional.empty());
    surveys.values().forEach(one -> one.preparation().requireNoProblems());
    if (surveys.values().stream()
        .anyMatch(one -> one.needsValues() && one.remaining() != Remaining.NOTHING)) {
      listener.planning("checking that the API servers can decrypt the point");
      surveys = plan(point, resumes, Optional.of(source.data(point).sampleValues()));
    }
    surveys.values().forEach(one -> one.warnings().forEach(listener::warning));
    warnOfMissingLogin(point, surveys);
    warnOfQuotas(point, withMembers(surveys).keySet());
    return surveys;
  }

  private void warnOfMissingLogin(RecoveryPlan.Point point, Map<Host, MachineSurvey> surveys)
      throws IOException, InterruptedException {
    List<String> without =
        Maps.filterValues(
                surveys, one -> one.lacksLogin() && one.remaining() == Remaining.EVERYTHING)
            .keySet()
            .stream()
            .map(Host::name)
            .toList();
    if (!without.isEmpty() && source.requiresLogin(point, hosts.environment())) {
      listener.advice(
          "the cluster requires a login, and none is given or saved for "
              + String.join(", ", without)
              + ". The result cannot be proved, unless the member's certificate has the root role; name a user that has it",
          List.of(ClientRemedy.LOGIN));
    }
  }

  /** The size is an estimate, so each machine checks again when it has restored the data. */
  private void warnOfQuotas(RecoveryPlan.Point point, Set<Host> members)
      throws IOException, InterruptedException {
    Map<BackendQuota, List<String>> byQuota = new LinkedHashMap<>();
    for (Host host : members) {
      host.steps()
          .quota()
          .ifPresent(
              quota -> byQuota.computeIfAbsent(quota, any -> new ArrayList<>()).add(host.name()));
    }
    long bytes = byQuota.isEmpty() ? 0 : estimateDatabaseBytes(point);
    byQuota.forEach(
        (quota, names) ->
            quota
                .shortage("etcd on " + String.join(", ", names), bytes)
                .ifPresent(shortage -> listener.warning(shortage.textWithHint())));
  }

  private long estimateDatabaseBytes(RecoveryPlan.Point point) {
    try {
      return source.estimateDatabaseBytes(point);
    } catch (IOException | UncheckedIOException | LodestoneException e) {
      // A resumed run may not need the source, and a restore reports or works around any damage.
      return 0;
    }
  }

  private Map<Host, MachineSurvey> plan(
      RecoveryPlan.Point point, Optional<RecoveryPlan> resumes, Optional<List<ValueSample>> values)
      throws IOException, InterruptedException {
    Instant at = undoes.map(RecoveryPlan::madeAt).orElse(point.stateAt());
    List<String> urls = clusterUrls(Optional.of(point), resumes.or(() -> undoes));
    return survey(host -> setup(host, at, Optional.of(keys(host, at, values)), resumes, urls));
  }

  private List<String> clusterUrls(Optional<RecoveryPlan.Point> point, Optional<RecoveryPlan> begun)
      throws IOException, InterruptedException {
    return begun.isPresent()
        ? begun.get().members().stream().flatMap(member -> member.peerUrls().stream()).toList()
        : source.clusterUrls(point);
  }

  private SurveyRequest.Keys keys(Host host, Instant at, Optional<List<ValueSample>> values)
      throws IOException {
    String name = map().oldOf(host.name());
    List<KeptFile> then = source.files(name, at);
    List<KeptFile> later = new ArrayList<>(source.files(name, Instant.MAX));
    if (undoes.isPresent()) {
      // The old data may be of any age.
      later.addAll(then);
      then = List.of();
    }
    return new SurveyRequest.Keys(
        !then.isEmpty(),
        EncryptionCheck.configurationsIn(then),
        EncryptionCheck.configurationsIn(later),
        values);
  }

  private SurveyRequest setup(
      Host host,
      Instant at,
      Optional<SurveyRequest.Keys> keys,
      Optional<RecoveryPlan> resumes,
      List<String> urls)
      throws IOException {
    SurveyRequest chosen =
        undoes.isPresent() ? options.setup() : options.setupOf(host.name(), source, at);
    return new SurveyRequest(
        chosen.installation(),
        chosen.files(),
        chosen.login(),
        chosen.replacesFiles() && undoes.isEmpty(),
        map(),
        keys,
        resumes,
        undoes,
        urls);
  }

  private Map<Host, MachineSurvey> survey(RecoveryHosts.Call<SurveyRequest> setupOf)
      throws IOException, InterruptedException {
    Map<Host, SurveyRequest> setups = new LinkedHashMap<>();
    for (Host host : hosts.all()) {
      setups.put(host, setupOf.on(host));
    }
    boolean hasFiles =
        undoes.isEmpty()
            && setups.values().stream().anyMatch(setup -> setup.files().isEmpty())
            && !source.hostsWithFiles().isEmpty();
    Map<Host, MachineSurvey> surveys =
        hosts.inParallel(
            hosts.all(), host -> survey(host, Objects.requireNonNull(setups.get(host)), hasFiles));
    if (withMembers(surveys).isEmpty()) {
      Map.Entry<Host, MachineSurvey> first = surveys.entrySet().iterator().next();
      throw new LodestoneException(
              "no etcd is set up on "
                  + first.getKey().name()
                  + ", whose control plane uses "
                  + first.getValue().installation().member().describe(),
              "name the machines of etcd together with the control planes")
          .remediedBy(RecoveryRemedy.NAME_HOSTS);
    }
    return surveys;
  }

  /** Leaves out the machines that have only a control plane. */
  static Map<Host, MachineSurvey> withMembers(Map<Host, MachineSurvey> surveys) {
    return Maps.filterValues(surveys, survey -> survey.installation().hasMember());
  }

  private static MachineSurvey survey(Host host, SurveyRequest setup, boolean othersHaveFiles)
      throws IOException, InterruptedException {
    try {
      return host.steps().survey(setup);
    } catch (LodestoneException e) {
      if (e.remedies().contains(RecoveryRemedy.RESTORE_BY_HAND)
          && setup.files().isEmpty()
          && othersHaveFiles) {
        throw new LodestoneException(
                String.valueOf(e.getMessage()),
                "if it replaces a machine with another name, map that name to " + host.name(),
                e)
            .remediedBy(RecoveryRemedy.MAP_HOSTS);
      }
      throw e;
    }
  }
}
