package io.lodestone.migrate.fence;

import io.lodestone.api.FailureText;
import io.lodestone.api.LodestoneException;
import io.lodestone.client.Credentials;
import io.lodestone.client.EtcdConnection;
import io.lodestone.client.UnavailableException;
import io.lodestone.concurrent.Scheduler;
import io.lodestone.migrate.MigrationOptions;
import io.lodestone.migrate.PreflightCheck;
import io.lodestone.migrate.SourceFencedException;
import io.lodestone.migrate.clients.HookRunner;
import io.lodestone.migrate.clients.ProxyControl;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes, checks and lifts the fence of a migration's source. Stateless. */
public final class Fences {
  private static final Logger LOG = LoggerFactory.getLogger(Fences.class);
  private static final long RETRY_MILLIS = 100;

  private Fences() {}

  public static Fence of(MigrationOptions options, EtcdConnection source, HookRunner hooks) {
    Fence fence =
        switch (options.settings().fence()) {
          case ALARM -> new AlarmFence(source);
          case AUTH -> authFence(options, source);
          case HOOK ->
              new HookFence(
                  source,
                  hooks,
                  options.settings().hooks().fence(),
                  options.settings().hooks().unfence());
          case NONE -> new HookFence(source, hooks, Optional.empty(), Optional.empty());
        };
    return options
        .proxies()
        .<Fence>map(fleet -> new ProxyFence(new ProxyControl(fleet), fence))
        .orElse(fence);
  }

  /** Checks whether the fence can stop all writers. Changes nothing. */
  public static List<PreflightCheck> checks(MigrationOptions options, EtcdConnection source) {
    return switch (options.settings().fence()) {
      case AUTH -> List.of(explained(authFence(options, source)));
      case ALARM ->
          List.of(
              PreflightCheck.warning(
                  "fence",
                  "the cutover raises the source's CORRUPT alarm to stop writes. Nothing is damaged,"
                      + " but /health and /readyz then fail: probes restart the source and load"
                      + " balancers drop it, while a rollback needs all its members",
                  "first add exclude=CORRUPT to every check of the source's /health, and"
                      + " exclude=data_corruption to every check of its /readyz; 'etcdctl endpoint health' fails too, so turn off liveness probes that run it"));
      case HOOK, NONE -> List.of();
    };
  }

  private static PreflightCheck explained(AuthFence fence) {
    try {
      String roles =
          fence.requirePossible().stream()
              .map(role -> role.getName().toStringUtf8())
              .collect(Collectors.joining(", "));
      return PreflightCheck.warning(
          "fence",
          "at the cutover these roles lose their write permissions: " + roles,
          "make sure that root does not write then, since roles"
              + " cannot fence it; an abort or a rollback restores the permissions");
    } catch (LodestoneException e) {
      return PreflightCheck.problem("fence", e);
    }
  }

  private static AuthFence authFence(MigrationOptions options, EtcdConnection source) {
    String user = options.source().credentials().map(Credentials::user).orElse("");
    return new AuthFence(
        source, user, new OriginalRoles(options.directory().resolve("revoked-roles")));
  }

  /** Lowers the fence. Retries while the source cannot be reached, until {@code givesUp}. */
  public static void lift(Fence fence, BooleanSupplier givesUp, Scheduler scheduler)
      throws IOException, InterruptedException {
    while (true) {
      boolean lastAttempt = givesUp.getAsBoolean();
      try {
        fence.lower();
        return;
      } catch (LodestoneException e) {
        if (!UnavailableException.isAbsence(e)) {
          throw e;
        }
        if (lastAttempt) {
          throw new SourceFencedException(e);
        }
        LOG.atWarn()
            .addKeyValue("reason", FailureText.reason(e))
            .log("cannot reach the fenced source to lift its fence; retrying");
      }
      scheduler.sleep(Duration.ofMillis(RETRY_MILLIS));
    }
  }
}
