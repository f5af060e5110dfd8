package io.lodestone.cli.setup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.Quantities;
import io.lodestone.operator.crd.EtcdBackupStatus;
import java.time.Instant;

/** Formats the status of an {@code EtcdBackup} with the words and fields of {@code status}. */
record ReportedBackupDisplay(EtcdBackupStatus status, Instant now) {
  String sentence() {
    return status
            .restorableTo
            .map(
                to ->
                    "can be restored "
                        + status.restorableFrom.map(from -> "from " + age(from)).orElse("up")
                        + " to "
                        + age(to))
            .orElse("has stored nothing yet")
        + status
            .gaps
            .filter(gaps -> gaps > 0)
            .map(gaps -> ", with " + Quantities.count(gaps, "gap"))
            .orElse("")
        + status
            .lastProof
            .map(proof -> ". Test restore passed " + age(proof))
            .orElse(". No test restore has passed")
        + status.storedBytes.map(bytes -> ". Takes " + Quantities.bytes(bytes)).orElse("")
        + ".";
  }

  void addTo(ObjectNode json) {
    status.lineage.ifPresent(lineage -> json.put("lineage", lineage));
    status.restorableFrom.ifPresent(from -> json.put("restorableFrom", from.time()));
    status.restorableTo.ifPresent(
        to -> json.put("restorableTo", to.time()).put("restorableRevision", to.revision()));
    status.lastProof.ifPresent(proof -> json.put("provedAt", proof.time()));
    status.storedBytes.ifPresent(bytes -> json.put("storedBytes", bytes));
  }

  private String age(EtcdBackupStatus.Point point) {
    return Quantities.age(Instant.parse(point.time()), now);
  }
}
