package io.lodestone.operator;

import io.lodestone.operator.access.WorkloadIdentity;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The options of an operator. Immutable.
 *
 * @param namespaces those whose resources it serves; empty for all
 * @param podTemplate the file with the template for the pods of Jobs and replicas
 * @param listen where metrics and health are served; empty for nowhere
 * @param spoolDirectory for snapshots, drills and changes that wait
 * @param secretsDirectory for the values of Secrets; best in memory
 */
public record OperatorOptions(
    Set<String> namespaces,
    Path podTemplate,
    Optional<InetSocketAddress> listen,
    Path spoolDirectory,
    Path secretsDirectory,
    WorkloadIdentity workloadIdentity) {
  public OperatorOptions {
    namespaces = Set.copyOf(namespaces);
  }
}
