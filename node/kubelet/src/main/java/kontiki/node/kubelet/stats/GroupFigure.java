package kontiki.node.kubelet.stats;

/** The limits of a control group and what came of them, under cAdvisor's names. */
enum GroupFigure {
  PERIODS("container_cpu_cfs_periods_total", "Periods in which a quota was enforced"),
  THROTTLED_PERIODS("container_cpu_cfs_throttled_periods_total", "Periods in which it was used up"),
  THROTTLED_SECONDS("container_cpu_cfs_throttled_seconds_total", "Time spent waiting for quota"),
  PERIOD_MICROS("container_spec_cpu_period", "Length of a period in microseconds"),
  QUOTA_MICROS("container_spec_cpu_quota", "Microseconds of processors allowed in a period"),
  SHARES("container_spec_cpu_shares", "Share of the processors"),
  MEMORY_LIMIT_BYTES("container_spec_memory_limit_bytes", "Limit of memory, 0 for none"),
  CACHE_BYTES("container_memory_cache", "Bytes of files that are kept in memory"),
  SWAP_BYTES("container_memory_swap", "Bytes that are swapped out"),
  OOM_KILLS("container_oom_events_total", "Processes killed for want of memory");

  private final String family;
  private final String help;

  GroupFigure(String family, String help) {
    this.family = family;
    this.help = help;
  }

  /** Begins its family; the samples follow. */
  void begin(MetricsText text) {
    text.family(family, family.endsWith("_total") ? "counter" : "gauge", help);
  }
}
