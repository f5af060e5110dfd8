package io.lodestone.cli.careless;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** What the operator does, and how often in relation to the other steps. */
enum Step {
  WORK(10, Mishaps::work),
  SWAP_ADDRESSES(3, Mishaps::swapAddresses),
  AGENT(3, Mishaps::startOrStopAgent),
  SNAPSHOT(5, BackupSteps::snapshot),
  RUN(4, BackupSteps::runUntilCaughtUp),
  NEW_REPOSITORY(2, BackupSteps::backUpToNewRepository),
  COMPACT(2, BackupSteps::compact),
  SYNTHESIZE(2, BackupSteps::synthesize),
  MARK(2, BackupSteps::mark),
  EXPIRE(3, BackupSteps::expire),
  COPY_BACKUP(2, BackupSteps::copy),
  ROTATE_KEY(1, BackupSteps::rotateKey),
  ROTATE_AS_TOLD(1, BackupSteps::rotateSaveAndConfirm),
  NAMED_ENDPOINT(2, BackupSteps::backUpNamedEndpoint),
  VERIFY(2, BackupSteps::verify),
  DRILL(1, BackupSteps::drill),
  STATUS(3, BackupSteps::status),
  INSPECT(1, BackupSteps::inspect),
  RECLAIM(2, BackupSteps::reclaim),
  RESTORE(3, RestoreSteps::restore),
  RESTORE_OVER_CLUSTER(1, RestoreSteps::restoreOverRunningCluster),
  RESTORE_KEYS(7, RestoreSteps::restoreKeys),
  REPLACE_CLUSTER(1, RestoreSteps::replaceCluster),
  REHEARSE(1, RestoreSteps::rehearseRecovery),
  COPY_KEYS(3, MigrationSteps::copy),
  COPY_TO_NEW_CLUSTER(1, MigrationSteps::copyToNewCluster),
  COLD(2, MigrationSteps::cold),
  MIGRATE(2, LiveMigration::perform),
  REPLICA(1, ServiceSteps::replica),
  STANDBY(1, ServiceSteps::standby),
  PROXY(1, ServiceSteps::proxy);

  private final int weight;

  @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
  private final Action action;

  private interface Action {
    void perform(Site site) throws Exception;
  }

  Step(int weight, Action action) {
    this.weight = weight;
    this.action = action;
  }

  /** Each step as often as its weight says, except those with the given names. */
  static List<Step> weightedWithout(List<String> names) {
    List<Step> leftOut = names.stream().map(Step::valueOf).toList();
    return Stream.of(values())
        .filter(step -> !leftOut.contains(step))
        .flatMap(step -> Collections.nCopies(step.weight, step).stream())
        .toList();
  }

  /** Performs the step, and checks what its exit code promises. */
  void perform(Site site) throws Exception {
    action.perform(site);
  }
}
