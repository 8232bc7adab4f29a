package kontiki.node.kubelet.stats;

import kontiki.base.metrics.MetricsWriter;
import kontiki.base.metrics.MetricsWriter.Family;

/** The metrics for cgroup limits and their effects, under cAdvisor's names. */
enum CgroupMetric {
  PERIODS("container_cpu_cfs_periods_total", "Number of elapsed enforcement periods"),
  THROTTLED_PERIODS("container_cpu_cfs_throttled_periods_total", "Number of throttled periods"),
  THROTTLED_SECONDS(
      "container_cpu_cfs_throttled_seconds_total", "Total time the container has been throttled"),
  PERIOD_MICROS("container_spec_cpu_period", "CPU period in microseconds"),
  QUOTA_MICROS("container_spec_cpu_quota", "CPU quota in microseconds per period"),
  SHARES("container_spec_cpu_shares", "CPU shares of the container"),
  MEMORY_LIMIT_BYTES("container_spec_memory_limit_bytes", "Memory limit, or 0 if unlimited"),
  CACHE_BYTES("container_memory_cache", "Number of bytes of page cache memory"),
  SWAP_BYTES("container_memory_swap", "Swap usage in bytes"),
  OOM_KILLS("container_oom_events_total", "Number of processes killed by the OOM killer");

  private final String family;
  private final String help;

  CgroupMetric(String family, String help) {
    this.family = family;
    this.help = help;
  }

  Family family(MetricsWriter out) {
    return family.endsWith("_total") ? out.counter(family, help) : out.gauge(family, help);
  }
}
