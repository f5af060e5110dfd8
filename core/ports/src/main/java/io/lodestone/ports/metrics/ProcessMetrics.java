package io.lodestone.ports.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Reports what the operating system knows of this process, such as its memory and its open files,
 * under Prometheus' usual names.
 */
final class ProcessMetrics {
  private static final double NANOS = 1e9;
  private static final double MILLIS = 1e3;

  private ProcessMetrics() {}

  static void register(MetricList metrics) {
    metrics.gauge(
        "process_start_time_seconds",
        "When the process began, in seconds since 1970.",
        () -> ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS);
    metrics.gauge(
        "process_virtual_memory_bytes", "Addresses taken.", () -> ProcFiles.memoryBytes(0));
    metrics.gauge(
        "process_resident_memory_bytes", "Memory in use.", () -> ProcFiles.memoryBytes(1));
    metrics.gauge(
        "process_virtual_memory_max_bytes",
        "Addresses that may be taken.",
        ProcFiles::addressLimitBytes);
    metrics.counter(
        "process_network_receive_bytes_total",
        "Received in the network namespace.",
        () -> ProcFiles.network("InOctets"));
    metrics.counter(
        "process_network_transmit_bytes_total",
        "Sent in the network namespace.",
        () -> ProcFiles.network("OutOctets"));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
      metrics.counter(
          "process_cpu_seconds_total", "Processor time.", () -> os.getProcessCpuTime() / NANOS);
      metrics.gauge("process_open_fds", "Open files.", os::getOpenFileDescriptorCount);
      metrics.gauge("process_max_fds", "Files that may be open.", os::getMaxFileDescriptorCount);
      metrics.gauge("os_fd_used", "Open files.", os::getOpenFileDescriptorCount);
      metrics.gauge("os_fd_limit", "Files that may be open.", os::getMaxFileDescriptorCount);
    }
  }

  /** Values from /proc for this process; NaN on other systems. Stateless. */
  private static final class ProcFiles {
    private static final Path STATM = Path.of("/proc/self/statm");
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Path NETSTAT = Path.of("/proc/self/net/netstat");
    private static final String ADDRESS_LIMIT = "Max address space";
    private static final String IP_COUNTS = "IpExt:";
    private static final double UNLIMITED = 0x1p64;
    private static final int PAGE_BYTES = 4096;

    private ProcFiles() {}

    /** A field of {@code statm}, in bytes. */
    static double memoryBytes(int field) {
      return read(STATM).stream()
          .findFirst()
          .map(line -> PAGE_BYTES * Double.parseDouble(words(line).get(field)))
          .orElse(Double.NaN);
    }

    /** The soft limit of the address space in bytes; 2^64 for none, as in Prometheus' clients. */
    static double addressLimitBytes() {
      return read(LIMITS).stream()
          .filter(line -> line.startsWith(ADDRESS_LIMIT))
          .findFirst()
          .map(line -> words(line.substring(ADDRESS_LIMIT.length()).strip()).get(0))
          .map(limit -> limit.equals("unlimited") ? UNLIMITED : Double.parseDouble(limit))
          .orElse(Double.NaN);
    }

    /** A counter of IP in this process's network namespace. */
    static double network(String counter) {
      List<String> lines =
          read(NETSTAT).stream().filter(line -> line.startsWith(IP_COUNTS)).toList();
      if (lines.size() < 2) {
        return Double.NaN;
      }
      int at = words(lines.get(0)).indexOf(counter);
      return at < 0 ? Double.NaN : Double.parseDouble(words(lines.get(1)).get(at));
    }

    private static List<String> words(String line) {
      return Arrays.asList(line.split("\\s+", -1));
    }

    private static List<String> read(Path file) {
      try {
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
      } catch (IOException e) {
        return List.of();
      }
    }
  }
}
