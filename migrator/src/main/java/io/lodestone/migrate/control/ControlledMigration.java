package io.lodestone.migrate.control;

import io.lodestone.api.Operation;
import io.lodestone.api.Plan;
import io.lodestone.api.Shortfall;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.ClientSwitch;
import io.lodestone.migrate.LiveSide;
import io.lodestone.migrate.MergeReport;
import io.lodestone.migrate.Migration;
import io.lodestone.migrate.MigrationListener;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.MigrationReport;
import io.lodestone.migrate.MigrationStep;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.clients.ClientSwitches;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.directory.MigrationDirectory;
import io.lodestone.migrate.rollback.MergeFiles;
import io.lodestone.migrate.run.WaitNotice;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Wires a migration of real clusters. */
public final class ControlledMigration extends Migration {
  /** The service that {@code MigrationBuilder} loads. */
  public static final class Factory implements Provider {
    @Override
    public Migration create(
        MigrationOptions options, MigrationListener listener, Optional<ClientSwitch> ownSwitch) {
      return new ControlledMigration(options, listener, ownSwitch);
    }
  }

  private final MigrationOptions options;
  private final MigrationDirectory directory;
  private final MigrationControl control;

  private ControlledMigration(
      MigrationOptions options, MigrationListener listener, Optional<ClientSwitch> ownSwitch) {
    super(options.consent());
    this.options = options;
    this.directory = new MigrationDirectory(options.directory());
    ClientSwitches clients =
        new ClientSwitches(
            options,
            new HookRunner(directory.hooksLog(), Map.of(), options.settings().timeout())
                .in(options.commandDirectory()),
            ownSwitch);
    this.control =
        new MigrationControl(
            clients,
            listener,
            () -> EtcdBackend.open(options, clients.hooks()),
            Scheduler.system());
  }

  @Override
  public MigrationReport report() throws IOException {
    return MigrationReport.of(directory.entries());
  }

  @Override
  public LiveSide findLiveSide() throws InterruptedException {
    return control.findLiveSide();
  }

  @Override
  public List<PreflightCheck> plan() throws IOException, InterruptedException {
    String awaited =
        options.machines().isPresent()
            ? "the check of all machines"
            : "the checks of "
                + options.source().endpoints()
                + " and "
                + options.destination().endpoints();
    WaitNotice notice = WaitNotice.start(() -> Optional.of(awaited));
    try (notice) {
      return control.plan();
    }
  }

  @Override
  public Operation<Plan, MigrationReport> operation(MigrationStep step) {
    return new StepOperation(options, control, step);
  }

  @Override
  public List<Shortfall> shortfalls() throws IOException {
    return directory.shortfalls();
  }

  @Override
  public void stop() {
    control.stop();
  }

  @Override
  public Optional<MergeReport> mergeReport() throws IOException {
    return new MergeFiles(options.directory()).readReport();
  }
}
