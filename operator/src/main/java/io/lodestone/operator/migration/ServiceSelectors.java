package io.lodestone.operator.migration;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.lodestone.operator.access.MemberPods;
import io.lodestone.operator.access.References;
import io.lodestone.operator.crd.ClusterResource;
import io.lodestone.operator.crd.ConditionException;
import io.lodestone.operator.crd.EtcdMigrationSpec;
import io.lodestone.settings.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the selectors with which the clients' Service leads to each side of a migration. They are
 * empty if the migration has no Service. Confined to one reconciliation.
 */
@NullMarked
record ServiceSelectors(References references, EtcdMigrationSpec spec) {
  /** Returns the selector that the Service has now. Fails with a hint if it has none. */
  Map<String, String> current() {
    return spec.service().map(service -> selectorOf(service.name())).orElse(Map.of());
  }

  private Map<String, String> selectorOf(String service) {
    Map<String, String> selector =
        references.require(Service.class, service).getSpec().getSelector();
    if (selector.isEmpty()) {
      throw new InvalidConfigException(
          "the Service " + service + " has no selector", "switch its clients with a cutoverJob");
    }
    return selector;
  }

  /** Returns the selector for the cutover; also empty if the destination's pods are not known. */
  Map<String, String> destination() {
    return spec.service()
        .flatMap(
            service ->
                service.selector().isEmpty()
                    ? statefulSet(spec.destination())
                        .map(set -> set.getSpec().getSelector().getMatchLabels())
                    : Optional.of(service.selector()))
        .orElse(Map.of());
  }

  /**
   * Fails with a hint if one side's selector also matches the other side's StatefulSet. The Service
   * would then send some clients to the fenced side.
   *
   * @param source the selector that the Service had before the migration
   */
  void requireDisjoint(Map<String, String> source) {
    refuseMatch(
        source,
        "source",
        spec.destination(),
        "add a label to the Service's selector that only the source's pods have");
    refuseMatch(
        destination(),
        "destination",
        spec.source(),
        "set service.selector to labels that only the destination's pods have");
  }

  private void refuseMatch(
      Map<String, String> selector, String side, String otherCluster, String remedy) {
    if (!selector.isEmpty()
        && statefulSet(otherCluster).filter(set -> matches(selector, set)).isPresent()) {
      throw new ConditionException(
          "SelectorMatchesBothSides",
          "the " + side + "'s selector " + selector + " also matches the pods of " + otherCluster,
          remedy + ", and create the EtcdMigration again");
    }
  }

  private static boolean matches(Map<String, String> selector, StatefulSet set) {
    Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
    return labels.entrySet().containsAll(selector.entrySet());
  }

  private Optional<StatefulSet> statefulSet(String cluster) {
    return references
        .memberPods(references.require(ClusterResource.class, cluster))
        .map(MemberPods::set);
  }
}
