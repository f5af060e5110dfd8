package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The resource {@code EtcdReplica}. */
@Group(LodestoneResource.GROUP)
@Version(LodestoneResource.VERSION)
@Kind("EtcdReplica")
@ShortNames("erp")
@Categories(LodestoneResource.CATEGORY)
@ValidationRule(value = "has(self.spec)", message = "spec is missing")
@ValidationRule(
    value = LodestoneResource.SHORT_NAME,
    message = LodestoneResource.SHORT_NAME_MESSAGE)
@JsonClassDescription(
    "Live copies of a cluster that serve reads and watches, behind the Service NAME-replica."
        + " Deleting the resource deletes them and their claims, except that of a promoted copy.")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(
    name = "Serving",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.readyReplicas")
@AdditionalPrinterColumn(
    name = "Lag",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.lagRevisions")
@AdditionalPrinterColumn(
    name = "Compared",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.lastComparison.time")
@AdditionalPrinterColumn(
    name = "Observed",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.observedTime")
public final class ReplicaResource extends LodestoneResource<EtcdReplicaSpec, EtcdReplicaStatus> {
  @Override
  protected EtcdReplicaStatus initStatus() {
    return new EtcdReplicaStatus();
  }
}
