package io.lodestone.bench.store;

import io.lodestone.bench.MeasuredProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Measures the processor time and the memory that servers take for a load. Needs Linux. */
final class ResourceMeter {
  /** What a process is told by {@code clear_refs} to reset its high-water mark of memory. */
  private static final String RESET_PEAK = "5";

  private final List<Long> servers;
  private final List<Long> generator = List.of(ProcessHandle.current().pid());
  private final Duration serversBefore;
  private final Duration generatorBefore = cpuTime(generator);

  /**
   * What a load has cost; NaN for what was not measured.
   *
   * @param cpuMicros processor time of all servers for each call
   * @param generatorMicros the same of this process
   * @param peakMib the most resident memory of each server, added up
   */
  record Usage(double cpuMicros, double generatorMicros, double peakMib) {
    static final Usage UNKNOWN = new Usage(Double.NaN, Double.NaN, Double.NaN);
  }

  private ResourceMeter(List<Long> servers) {
    this.servers = servers;
    this.serversBefore = cpuTime(servers);
  }

  static ResourceMeter start(List<Long> pids) {
    try {
      for (long pid : pids) {
        Files.writeString(proc(pid, "clear_refs"), RESET_PEAK);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ResourceMeter(pids);
  }

  /** What was used since the start, for {@code calls} calls. */
  Usage usage(long calls) {
    return new Usage(
        cpuTime(servers).minus(serversBefore).toNanos() / 1e3 / calls,
        cpuTime(generator).minus(generatorBefore).toNanos() / 1e3 / calls,
        servers.stream().mapToLong(MeasuredProcess::highWaterMark).sum() / 1048576.0);
  }

  /** The processor time of these processes since their start. */
  static Duration cpuTime(List<Long> pids) {
    return pids.stream()
        .map(pid -> ProcessHandle.of(pid).flatMap(one -> one.info().totalCpuDuration()))
        .map(Optional::orElseThrow)
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static Path proc(long pid, String file) {
    return Path.of("/proc", Long.toString(pid), file);
  }
}
