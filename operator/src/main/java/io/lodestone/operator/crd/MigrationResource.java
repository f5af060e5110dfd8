package io.lodestone.operator.crd;

import com.fasterxml.jackson.annotation.JsonClassDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The resource {@code EtcdMigration}. */
@Group(LodestoneResource.GROUP)
@Version(LodestoneResource.VERSION)
@Kind("EtcdMigration")
@ShortNames("em")
@Categories(LodestoneResource.CATEGORY)
@ValidationRule(value = "has(self.spec)", message = "spec is missing")
@ValidationRule(
    value = LodestoneResource.SHORT_NAME,
    message = LodestoneResource.SHORT_NAME_MESSAGE)
@JsonClassDescription(
    "A migration to another cluster while clients keep writing, with every revision"
        + " kept. Deleting the resource aborts the migration before the cutover, and"
        + " finishes it after.")
@AdditionalPrinterColumn(name = "Source", jsonPath = ".spec.source")
@AdditionalPrinterColumn(name = "Destination", jsonPath = ".spec.destination")
@AdditionalPrinterColumn(name = "Phase", jsonPath = ".status.progress.phase")
@AdditionalPrinterColumn(
    name = "Lag",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.progress.lagRevisions")
@AdditionalPrinterColumn(
    name = "Waited-ms",
    type = AdditionalPrinterColumn.Type.INTEGER,
    jsonPath = ".status.progress.writersWaitedMillis")
@AdditionalPrinterColumn(
    name = "Observed",
    type = AdditionalPrinterColumn.Type.DATE,
    jsonPath = ".status.observedTime")
public final class MigrationResource
    extends LodestoneResource<EtcdMigrationSpec, EtcdMigrationStatus> {
  @Override
  protected EtcdMigrationStatus initStatus() {
    return new EtcdMigrationStatus();
  }
}
