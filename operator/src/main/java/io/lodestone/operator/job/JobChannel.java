package io.lodestone.operator.job;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.lodestone.api.FailureText;
import io.lodestone.operator.crd.LodestoneResource;
import io.lodestone.settings.InvalidConfigException;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the task and the report of one Job. Thread-safe. */
public record JobChannel(KubernetesClient client, String namespace, String name) {
  static final String TASK = LodestoneResource.GROUP + "/task";
  static final String REPORT = LodestoneResource.GROUP + "/report";
  static final String CANCELLED = LodestoneResource.GROUP + "/cancelled";

  private static final Logger LOG = LoggerFactory.getLogger(JobChannel.class);

  public <T> T task(Class<T> type) {
    return read(job().require(), TASK, type)
        .orElseThrow(
            () ->
                new InvalidConfigException(
                    "the Job " + name + " has no task", "only the operator starts this command"));
  }

  /** The last report of any pod of this Job. */
  public <T> Optional<T> lastReport(Class<T> type) {
    return read(job().require(), REPORT, type);
  }

  /** Whether the operator has given up the task. */
  public boolean isCancelled() {
    return job().require().getMetadata().getAnnotations().containsKey(CANCELLED);
  }

  /** When this returns, the API server has stored the report. */
  public void report(Object report) {
    write(REPORT, report);
  }

  /** Reports if the API server answers, and returns whether it did. Work does not depend on it. */
  @CanIgnoreReturnValue
  public boolean tryReport(Object report) {
    try {
      report(report);
      return true;
    } catch (KubernetesClientException e) {
      LOG.atWarn()
          .addKeyValue("reason", FailureText.reason(e))
          .log("cannot report to the operator now");
      return false;
    }
  }

  <T> Optional<T> read(Job job, String annotation, Class<T> type) {
    return Optional.ofNullable(job.getMetadata().getAnnotations().get(annotation))
        .map(text -> client.getKubernetesSerialization().unmarshal(text, type));
  }

  void write(String annotation, Object value) {
    patch(Map.of("metadata", Map.of("annotations", Map.of(annotation, json(value)))));
  }

  void patch(Map<String, ?> fields) {
    job().patch(PatchContext.of(PatchType.JSON_MERGE), json(fields));
  }

  String json(Object value) {
    return client.getKubernetesSerialization().asJson(value);
  }

  private Resource<Job> job() {
    return client.resources(Job.class).inNamespace(namespace).withName(name);
  }
}
