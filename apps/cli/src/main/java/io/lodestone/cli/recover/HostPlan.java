package io.lodestone.cli.recover;

import com.google.common.collect.Lists;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.machine.Service;
import io.lodestone.restore.machine.controlplane.StaticPod;
import io.lodestone.restore.machine.kept.FileRestore;
import io.lodestone.restore.machine.kept.KeptUnits;
import io.lodestone.restore.machine.kept.MachinePreparation;
import io.lodestone.restore.plan.MachinePlan;
import io.lodestone.restore.plan.Remaining;
import io.lodestone.revisions.files.DurableFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a plan does on one machine, as the lines that a person confirms. Immutable. */
final class HostPlan {
  private final MachinePlan host;
  private final List<String> lines = new ArrayList<>();

  /**
   * @param afterStart what follows the start of the member, beginning with a comma
   */
  HostPlan(MachinePlan host, String afterStart) {
    this.host = host;
    addSteps(afterStart);
  }

  /** Formats a line of any plan. */
  static String format(String name, String text) {
    return String.format(Locale.ROOT, "  %-10s  %s", name, KeyText.visible(text));
  }

  /** Returns the lines of these plans. Machines with the same steps share one heading. */
  static List<String> merge(List<HostPlan> plans) {
    Map<List<Object>, List<HostPlan>> alike = new LinkedHashMap<>();
    for (HostPlan plan : plans) {
      alike.computeIfAbsent(List.of(plan.role(), plan.lines), any -> new ArrayList<>()).add(plan);
    }
    List<String> merged = new ArrayList<>();
    for (List<HostPlan> group : alike.values()) {
      merged.add(KeyText.visible(heading(group)));
      merged.addAll(group.get(0).lines);
    }
    return merged;
  }

  private static String heading(List<HostPlan> group) {
    HostPlan first = group.get(0);
    String on = "On " + joined(group, MachinePlan::name);
    if (!first.host.installation().hasMember()) {
      return on
          + (group.size() == 1 ? ", a" : ", each a")
          + " control plane that uses "
          + first.role()
          + ":";
    }
    return on
        + " ("
        + first.role()
        + (group.size() == 1 ? "), as member " : "), as members ")
        + joined(group, MachinePlan::member)
        + ":";
  }

  private static String joined(List<HostPlan> group, Function<MachinePlan, String> name) {
    return group.stream().map(plan -> name.apply(plan.host)).collect(Collectors.joining(", "));
  }

  private String role() {
    Installation installation = host.installation();
    return installation.hasMember()
        ? installation.kind().toString()
        : installation.member().describe();
  }

  private void addSteps(String afterStart) {
    Installation installation = host.installation();
    Remaining remaining = host.remaining();
    MachinePreparation preparation = host.preparation();
    preparation.users().forEach(user -> line("create", "the system user " + user));
    preparation.groups().forEach(group -> line("create", "the system group " + group));
    if (remaining.stopsServices()) {
      line("stop", names(Lists.reverse(installation.services())));
    }
    addFiles();
    if (remaining != Remaining.EVERYTHING) {
      line("done", remaining == Remaining.NOTHING ? "all steps" : "the new data are in place");
    } else if (installation.hasMember()) {
      line(
          "put aside",
          "the old data, within "
              + installation.dataDirectory()
              + installation.walDirectory().map(wal -> " and " + wal).orElse(""));
    }
    if (remaining != Remaining.NOTHING) {
      if (installation.hasMember()) {
        line("start", installation.member().describe() + afterStart);
      } else {
        line("wait", "until the members are verified");
      }
      if (!installation.dependents().isEmpty()) {
        line("then start", names(installation.dependents()));
      }
    }
    preparation.units().forEach(unit -> line("enable", unit + ", as it was"));
    if (host.restoresAgent()) {
      line(
          "install",
          "the backup agent, with its last settings, unless the original cluster still runs");
    }
    if (host.restoresRepair()) {
      line("install", "automatic repair, as it was");
    }
  }

  private void addFiles() {
    FileRestore.Changes files = host.files();
    if (!files.missing().isEmpty()) {
      line(
          "put back",
          Quantities.count(files.missing().size(), "missing file")
              + ", in "
              + String.join(", ", folders(files.missing())));
    }
    files.missing().stream()
        .filter(file -> KeptUnits.unitOf(file).isPresent())
        .forEach(
            file -> line("add", (KeptUnits.isDropIn(file) ? "the drop-in " : "the unit ") + file));
    files.rewritten().forEach(file -> line("adapt", file));
    files
        .replaced()
        .forEach(
            file -> line("replace", file + ", which differs from the kept file; a copy is saved"));
    files
        .addedKeys()
        .forEach(key -> line("add", key + ", to read the point's values; a copy is saved"));
    if (host.remaining() == Remaining.NOTHING) {
      return;
    }
    files.differing().stream()
        .filter(file -> !files.renewed().contains(file))
        .forEach(
            file ->
                line("leave", file + ", which differs from the kept file; see --replace-files"));
    if (!files.renewed().isEmpty()) {
      line(
          "keep",
          Quantities.count(files.renewed().size(), "certificate, key or kubeconfig file")
              + " that changed after the point; the data do not depend on them");
    }
  }

  private static List<String> folders(List<String> files) {
    List<Path> all =
        files.stream().map(file -> DurableFiles.parent(Path.of(file))).distinct().sorted().toList();
    return all.stream()
        .filter(folder -> all.stream().filter(folder::startsWith).count() == 1)
        .map(Path::toString)
        .toList();
  }

  private static String names(List<Service> services) {
    if (services.size() > 1 && services.stream().allMatch(StaticPod.class::isInstance)) {
      return services.stream()
          .map(pod -> ((StaticPod) pod).program())
          .collect(Collectors.joining(", ", "static pods ", ""));
    }
    return services.stream().map(Service::describe).collect(Collectors.joining(", "));
  }

  private void line(String name, String text) {
    lines.add(format(name, text));
  }
}
