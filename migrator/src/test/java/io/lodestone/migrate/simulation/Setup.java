package io.lodestone.migrate.simulation;

import io.lodestone.migrate.simulation.TransferContract.Method;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** The settings of one simulated migration, and of its clusters. */
record Setup(
    Method method,
    boolean keepsRollback,
    boolean retiresSource,
    boolean provesLate,
    Duration grace,
    SimulatedEtcd.Settings source,
    SimulatedEtcd.Settings destination) {

  static Setup draw(RandomGenerator random) {
    Method method =
        random.nextBoolean() ? Method.BY_LOG : List.of(Method.values()).get(random.nextInt(3));
    boolean checkpointing = random.nextInt(3) > 0;
    boolean sourceCheckpointing = random.nextInt(8) == 0;
    return new Setup(
        method,
        random.nextInt(3) > 0,
        random.nextBoolean(),
        random.nextBoolean(),
        Duration.ofSeconds(random.nextInt(4)),
        new SimulatedEtcd.Settings(
            members(random), sourceCheckpointing, sourceCheckpointing, random.nextInt(6) > 0),
        // Without checkpointing, only the peer port can end a hold.
        new SimulatedEtcd.Settings(
            members(random),
            checkpointing,
            checkpointing && random.nextInt(4) > 0,
            method == Method.BY_LOG || !checkpointing || random.nextBoolean()));
  }

  private static int members(RandomGenerator random) {
    return random.nextBoolean() ? 1 : 3;
  }
}
