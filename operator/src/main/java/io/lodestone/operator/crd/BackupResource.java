package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The resource {@code EtcdBackup}. */
@Group(LodestoneResource.GROUP)
@Version(LodestoneResource.VERSION)
@Kind("EtcdBackup")
@ShortNames("eb")
@Categories(LodestoneResource.CATEGORY)
@ValidationRule(value = "has(self.spec)", message = "spec is missing")
@JsonClassDescription(
    "A continuous backup: one snapshot, then every change, about a second behind."
        + " Deleting the resource stops the backup, and deletes nothing in the repository.")
@AdditionalPrinterColumn(name = "Cluster", jsonPath = ".spec.cluster")
@AdditionalPrinterColumn(
    name = "Revision",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.durableRevision")
@AdditionalPrinterColumn(
    name = "Behind",
    type = AdditionalPrinterColumn.Type.NUMBER,
    jsonPath = ".status.secondsBehind")
@AdditionalPrinterColumn(
    name = "Durable",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.durableTime")
@AdditionalPrinterColumn(
    name = "Oldest",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.restorableFrom.time")
@AdditionalPrinterColumn(
    name = "Proved",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.lastProof.time")
public final class BackupResource extends LodestoneResource<EtcdBackupSpec, EtcdBackupStatus> {
  @Override
  protected EtcdBackupStatus initStatus() {
    return new EtcdBackupStatus();
  }
}
