package io.berth.app.internal.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.berth.framework.internal.Build;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The metrics of a server's process: Prometheus's standard {@code process_*} series, the JVM's, and {@code berth_build_info}. */
public final class ProcessMetrics implements AutoCloseable {
  private static final Path STATUS = Path.of("/proc/self/status");

  private final JvmGcMetrics collections = new JvmGcMetrics();

  /** Registers the metrics. */
  public ProcessMetrics(MeterRegistry registry) {
    collections.bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    registerBuildInfo(registry);
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
      FunctionCounter.builder("process_cpu_seconds_total", ProcessMetrics.class, _ -> system.getProcessCpuTime() / 1e9)
          .description("User and system CPU time in seconds.")
          .register(registry);
      gauge(registry, "process_open_fds", "Open file descriptors.", system::getOpenFileDescriptorCount);
      gauge(registry, "process_max_fds", "The limit of open file descriptors.", system::getMaxFileDescriptorCount);
    }
    if (Files.isReadable(STATUS)) {
      gauge(registry, "process_resident_memory_bytes", "Resident memory in bytes.", () -> bytes("VmRSS:"));
      gauge(registry, "process_virtual_memory_bytes", "Virtual memory in bytes.", () -> bytes("VmSize:"));
    }
  }

  /** Registers only {@code berth_build_info}, for an application that measures its process itself. */
  public static void registerBuildInfo(MeterRegistry registry) {
    Gauge.builder("berth.build.info", () -> 1) // the Prometheus registry would drop the suffix _info of a plain gauge
        .description("Always 1, with the versions of Berth and Java as labels.")
        .tag("version", Build.version().orElse("unknown"))
        .tag("java_version", Runtime.version().toString())
        .register(registry);
  }

  private static void gauge(MeterRegistry registry, String name, String help, Supplier<Number> value) {
    Gauge.builder(name, value).description(help).register(registry);
  }

  private static double bytes(String field) {
    try {
      return Files.readAllLines(STATUS).stream().filter(line -> line.startsWith(field))
          .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", ""))).findFirst().orElse(Double.NaN);
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  @Override
  public void close() {
    collections.close();
  }
}
