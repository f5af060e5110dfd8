package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The resource {@code EtcdRestore}. */
@Group(LodestoneResource.GROUP)
@Version(LodestoneResource.VERSION)
@Kind("EtcdRestore")
@ShortNames("ers")
@Categories(LodestoneResource.CATEGORY)
@ValidationRule(value = "has(self.spec)", message = "spec is missing")
@ValidationRule(
    value = LodestoneResource.SHORT_NAME,
    message = LodestoneResource.SHORT_NAME_MESSAGE)
@JsonClassDescription(
    "A one-time restore of any revision or time. It is retried until it succeeds or"
        + " cannot succeed, and never runs again. Deleting the resource stops it; what it"
        + " has written remains.")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(
    name = "Revision",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.point.revision")
@AdditionalPrinterColumn(
    name = "Percent",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.percent")
@AdditionalPrinterColumn(
    name = "HashKV-Equal",
    type = AdditionalPrinterColumn.Type.BOOLEAN,
    jsonPath = ".status.hashKvEqual")
public final class RestoreResource extends LodestoneResource<EtcdRestoreSpec, EtcdRestoreStatus> {
  @Override
  protected EtcdRestoreStatus initStatus() {
    return new EtcdRestoreStatus();
  }
}
