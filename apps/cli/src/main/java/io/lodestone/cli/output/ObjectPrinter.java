package io.lodestone.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.api.KeyText;
import io.lodestone.kubernetes.apply.ApplyPlan;
import io.lodestone.kubernetes.apply.ApplyStep;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.backup.KubernetesObject;
import io.lodestone.kubernetes.backup.OwnerReference;
import io.lodestone.kubernetes.codec.JsonTrees;
import io.lodestone.kubernetes.print.KubectlJson;
import io.lodestone.kubernetes.print.KubectlYaml;
import io.lodestone.kubernetes.print.ListFormat;
import io.lodestone.kubernetes.resource.BuiltInTypes;
import io.lodestone.kubernetes.resource.ObjectRef;
import io.lodestone.kubernetes.resource.ObjectSelection;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Prints the Kubernetes objects of {@code backup get} as they are found. Confined to one thread.
 */
public final class ObjectPrinter {
  /** {@code kubectl apply} keeps a copy of the object in an annotation, which has this limit. */
  private static final int CLIENT_SIDE_APPLY_BYTES = 256 << 10;

  private final ClusterObjects cluster;
  private final ObjectSelection selection;
  private final OutputOption output;
  private final PrintWriter out;
  private final ObjectProblems problems;
  private long printed;
  private long skipped;
  private boolean hasDefinitions;

  public ObjectPrinter(
      ClusterObjects cluster,
      ObjectSelection selection,
      OutputOption output,
      PrintWriter out,
      ObjectProblems problems) {
    this.cluster = cluster;
    this.selection = selection;
    this.output = output;
    this.out = out;
    this.problems = problems;
  }

  /** Prints a table, or what kubectl would: one object if one is named, and else a List. */
  public void printObjects(ShowSecretsOption secrets) throws IOException {
    List<ObjectRef> missing =
        cluster.list(
            selection,
            object -> {
              problems.check(object.key(), object.value());
              if (output.isTable()) {
                printRow(object);
              } else {
                printItem(secrets.shown(object.value()));
              }
              printed++;
            });
    if (!output.isTable()) {
      endList();
    }
    problems.checkFound(missing, printed, cluster);
  }

  public void printKeys() throws IOException {
    List<ObjectRef> missing =
        cluster.list(
            selection,
            object -> {
              ObjectNode key = JsonTrees.object();
              KeyValueFormatOptions.putBytes(key, "key", object.key());
              output.printItem(key.put("modRevision", object.revision()), KeyText.of(object.key()));
              printed++;
            });
    problems.checkFound(missing, printed, cluster);
  }

  /** Prints manifests for {@code kubectl apply}: YAML documents, or a JSON List. */
  public void printManifests() throws IOException {
    ApplyPlan plan = new ApplyPlan(cluster, selection);
    List<ObjectRef> missing = plan.visit(this::printStep);
    if (output.isJson()) {
      endList();
    }
    problems.checkFound(missing, printed + skipped, cluster);
    plan.damage().ifPresent(damage -> problems.fail(damage.description(), damage.hint()));
    if (hasDefinitions && !isSingle()) {
      problems.note(
          "if the cluster lacks one of these CustomResourceDefinitions, apply this twice: kubectl looks up all types before it creates any");
    }
  }

  private void printStep(ApplyStep step) {
    KubernetesObject source = step.source();
    if (step.manifest().isEmpty()) {
      skipped++;
      if (step.isFailure()) {
        problems.fail(source.key(), source.value());
      } else {
        problems.note(source.ref() + " is skipped: " + step.note());
      }
      return;
    }
    ObjectNode manifest = step.manifest().get();
    problems.check(source.key(), source.value());
    notesOn(step, manifest).forEach(note -> problems.note(source.ref() + ": " + note));
    if (output.isJson()) {
      printItem(manifest);
    } else {
      output.printYaml(manifest);
    }
    hasDefinitions |= source.ref().type().equals(BuiltInTypes.DEFINITIONS);
    printed++;
  }

  private static Stream<String> notesOn(ApplyStep step, ObjectNode manifest) {
    boolean large = manifest.toString().length() > CLIENT_SIDE_APPLY_BYTES;
    boolean bound =
        !step.source().ref().type().isCustom() && manifest.path("spec").has("volumeName");
    List<String> owners = step.source().owners().stream().map(OwnerReference::toString).toList();
    return Stream.of(
            step.note(),
            owners.isEmpty() ? "" : "it loses its owner " + String.join(" and ", owners),
            large ? "it is so large that it needs 'kubectl apply --server-side'" : "",
            bound
                ? "it stays Pending until its volume "
                    + manifest.at("/spec/volumeName").asText()
                    + " exists and is not Released"
                : "")
        .filter(note -> !note.isEmpty());
  }

  private void printRow(KubernetesObject object) {
    if (printed == 0) {
      out.println(row("REVISION", "CREATED", "NAMESPACE", "OBJECT"));
    }
    String unknown = object.value().encryptedBy().isPresent() ? "encrypted" : "unknown";
    out.println(
        row(
            object.revision(),
            object.json().at("/metadata/creationTimestamp").asText(unknown),
            object.ref().namespace(),
            object.ref().typeAndName()));
  }

  private static String row(Object... cells) {
    return KeyText.visible(String.format(Locale.ROOT, "%12s  %-20s  %-20s  %s", cells));
  }

  private void printItem(ObjectNode object) {
    if (isSingle()) {
      out.print(output.isJson() ? KubectlJson.of(object) : KubectlYaml.of(object));
    } else {
      out.print(listFormat().item(printed, object));
    }
  }

  private void endList() {
    if (!isSingle()) {
      out.print(listFormat().end(printed));
    }
  }

  private boolean isSingle() {
    return selection.patterns().size() == 1 && selection.isExact();
  }

  private ListFormat listFormat() {
    return output.isJson() ? ListFormat.JSON : ListFormat.YAML;
  }
}
