package io.lodestone.cli.setup;

import io.lodestone.api.Outcome;
import io.lodestone.api.ShellWords;
import io.lodestone.backup.config.NotifySettings;
import io.lodestone.cli.option.StatefulSetOption;
import io.lodestone.cli.option.UsageErrors;
import io.lodestone.cli.output.OutputOption;
import io.lodestone.cli.output.Report;
import io.lodestone.cli.process.Ending;
import io.lodestone.cli.run.Presenter;
import io.lodestone.cli.run.Runner;
import io.lodestone.operator.client.RepositoryAccess;
import io.lodestone.operator.client.StatefulSetClient;
import io.lodestone.operator.client.StatefulSetProtection;
import io.lodestone.operator.client.StatefulSetSetup;
import io.lodestone.operator.crd.BackupResource;
import io.lodestone.operator.crd.RepositorySpec;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Implements {@code init --statefulset}. */
record StatefulSetInit(
    StatefulSetOption target, StatefulSetSetup.Options options, OutputOption output) {
  /** Checks the URLs that are given, and returns them by their names. */
  static Map<String, String> receivers(Map<String, Optional<String>> given) {
    Map<String, String> urls = new TreeMap<>();
    given.forEach(
        (name, url) ->
            url.ifPresent(
                text ->
                    urls.put(
                        name,
                        UsageErrors.in("--" + name, () -> NotifySettings.parseUrl(text))
                            .toString())));
    return urls;
  }

  Ending printManifests(StatefulSetClient client) {
    output.printManifests(StatefulSetSetup.of(client, options).manifests());
    return Ending.COMPLETE;
  }

  Ending run(Runner runner, StatefulSetClient client) throws IOException, InterruptedException {
    return runner.run(
        new StatefulSetProtection(client, options),
        new Presenter<StatefulSetProtection.Steps, BackupResource>() {
          @Override
          public void showPlan(StatefulSetProtection.Steps steps) {
            show(client, steps);
          }

          @Override
          public void printOutcome(
              StatefulSetProtection.Steps steps, Outcome<BackupResource> outcome) {
            print(
                client,
                outcome,
                created(steps)
                    .filter(any -> options.encrypts())
                    .map(one -> one.keyset().address()));
          }
        });
  }

  private Optional<RepositoryAccess> created(StatefulSetProtection.Steps steps) {
    return options.repository().filter(any -> steps.isNew());
  }

  private void show(StatefulSetClient client, StatefulSetProtection.Steps steps) {
    target.say("The plan:");
    target.say("  back up     " + client.name() + " at " + client.server());
    Optional<RepositoryAccess> created = created(steps);
    created.ifPresent(one -> target.say("  to          " + one.bucket().address()));
    created
        .filter(one -> !one.bucket().credentials().isEmpty())
        .ifPresent(
            one -> target.say("  store       this shell's credentials for the bucket in a Secret"));
    if (options.autoRepair()) {
      target.say("  repair      add an init container, which restarts the pods one by one");
    }
    steps.restartNotes().forEach(warning -> target.say("  warning     " + warning));
  }

  private void print(
      StatefulSetClient client, Outcome<BackupResource> outcome, Optional<String> localKeyset) {
    BackupResource backup = outcome.result();
    RepositorySpec repository = backup.getSpec().repository();
    Optional<String> keyset =
        localKeyset.or(() -> repository.keysetSecret().map(name -> "secret/" + name));
    Report report =
        new Report()
            .fact("settings", "etcdbackup/" + backup.name())
            .fact("cluster", backup.key())
            .fact("repository", repository.address())
            .fact("keyset", keyset.orElse("none"))
            .fact("keep", backup.getSpec().keep().orElse("everything"))
            .detail("lineage", backup.getStatus().lineage.orElseThrow());
    backup
        .getStatus()
        .lastProof
        .ifPresent(proof -> report.fact("provedRevision", proof.revision()));
    output.print(report.detail("service", true).shortfalls(outcome.shortfalls()));
    keyset.ifPresent(
        one ->
            target.say(
                "copy "
                    + one
                    + " to a safe place outside of Kubernetes now: you cannot restore without it"));
    target.say(
        "if the namespace is lost, install the release again, export the bucket's credentials, and run:");
    target.say(
        "  lodestone recover --statefulset "
            + client.name()
            + " --repository "
            + ShellWords.quote(repository.address())
            + keyset
                .map(any -> " --keyset " + ShellWords.quote(localKeyset.orElse("FILE")))
                .orElse(""));
    if (backup.getSpec().notifications().isEmpty()) {
      target.say("no alerts are configured: run this again with --slack, --webhook or --ping");
    }
  }
}
