package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The resource {@code EtcdCluster}. */
@Group(LodestoneResource.GROUP)
@Version(LodestoneResource.VERSION)
@Kind("EtcdCluster")
@ShortNames("ec")
@Categories(LodestoneResource.CATEGORY)
@ValidationRule(value = "has(self.spec)", message = "spec is missing")
@JsonClassDescription(
    "An etcd or lodestone store cluster that other resources in its namespace refer"
        + " to. The operator monitors its health. Deleting the resource does not affect"
        + " the cluster.")
@AdditionalPrinterColumn(name = "Members", jsonPath = ".status.readyMembers")
@AdditionalPrinterColumn(name = "Leader", jsonPath = ".status.leader")
@AdditionalPrinterColumn(name = "Version", jsonPath = ".status.version")
@AdditionalPrinterColumn(
    name = "Bytes",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.sizeBytes")
@AdditionalPrinterColumn(
    name = "Observed",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.observedTime")
public final class ClusterResource extends LodestoneResource<EtcdClusterSpec, EtcdClusterStatus> {
  @Override
  protected EtcdClusterStatus initStatus() {
    return new EtcdClusterStatus();
  }
}
